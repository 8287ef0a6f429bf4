/* `export`: which format, and which stretch of time. */
#include "commands/export.h"

#include "commands.h"

int export_refuse_late(const struct trace_header *header, int64_t last_us) {
    struct text end = text_local(64);
    recording_add_time(header, last_us, &end);
    if (header->elect.logs) return setup_refuse("export: --from: the logs end at %s", end.at);
    return setup_refuse("export: --from: the trace ends at %s", short_time(last_us).at);
}

const struct state_flight *export_flight(const struct state *state, uint64_t id) {
    for (int i = 0; i < state->flight_count; i++) {
        if (state->flight[i].id == id) return &state->flight[i];
    }
    return NULL;
}

enum err export_open(struct recording *recording, const struct options *options,
                     struct export_window *window, struct err_info *info) {
    enum err err = recording_take(recording, options, info);
    if (err != ERR_NONE) return err;
    *window = (struct export_window){
        .to_us = TIME_NEVER,
        .given = options_has(options, "from") || options_has(options, "to"),
    };
    err = options_moment(options, "from", &recording->header, &window->from_us, info);
    if (err == ERR_NONE)
        err = options_moment(options, "to", &recording->header, &window->to_us, info);
    if (err == ERR_NONE && window->from_us > window->to_us)
        err = err_say(info, ERR_USAGE, "export: --from %s is later than --to %s",
                      options_text(options, "from"), options_text(options, "to"));
    if (err != ERR_NONE) recording_close(recording);
    return err;
}

static int export_main(const struct options *options) {
    if (options_number(options, "format", 0) == 1) return export_perfetto(options);
    return export_mermaid(options);
}

static const struct option_row export_options[] = {
    FORMAT_OPTION("mermaid", "perfetto"),
    { "from", "DUR",
      "the cluster time to begin at (mermaid: default the last incident); for logs also 22:03",
      .type = TAKES_MOMENT },
    { "to", "DUR", "the cluster time to end at", .type = TAKES_MOMENT },
    { 0 },
};

const struct subcommand cmd_export = {
    .name = "export",
    .operands = "TRACE|LOG...",
    .summary = "a trace for Mermaid (GitHub issues) or for Perfetto",
    .options = { export_options, log_options },
    .main = export_main,
};
