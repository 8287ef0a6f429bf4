/* `export`: which format, and which stretch of time. */
#include "app/export.h"

#include "app/commands.h"
#include "app/setup.h"

int export_refuse_late(int64_t last_us) {
    return setup_refuse("export: --from: the trace ends at %s", short_time(last_us).at);
}

const struct state_flight *export_flight(const struct state *state, uint64_t id) {
    for (int i = 0; i < state->flight_count; i++) {
        if (state->flight[i].id == id) return &state->flight[i];
    }
    return NULL;
}

int export_main(const struct options *options) {
    const struct export_window window = {
        .from_us = options_us(options, OPTION_FROM, 0),
        .to_us = options_us(options, OPTION_TO, TIME_NEVER),
        .given = options_has(options, OPTION_FROM) || options_has(options, OPTION_TO),
    };
    if (window.from_us > window.to_us) {
        return setup_refuse("export: --from %s is later than --to %s",
                            options_text(options, OPTION_FROM), options_text(options, OPTION_TO));
    }
    if (options_format(options) == REPORT_PERFETTO) return export_perfetto(options, &window);
    return export_mermaid(options, &window);
}
