#include "commands/check_programs.h"

#include <string.h>
#include <unistd.h>

#include "commands/check.h"
#include "commands.h"

enum { CHANNEL_DEFAULT = 2, DOUBLED_DEFAULT = 1 };
/* KILLS_DEFAULT and the others, as for the built-in election. */
enum {
#define X(symbol, name, count, help) symbol##_DEFAULT = (count),
    BOUNDS(X)
#undef X
};

/* Most options are about the built-in election. */
static int check_options(const struct options *line) {
    static const char taken[] =
        " nodes resigns kills losses terms duplicates channel property states "
        "memory jobs trace format force quiet no-reduction judge whole-answers ";
    for (int i = 0; i < line->value_count; i++) {
        struct text word = text_local(40);
        text_addf(&word, " %s ", line->value[i].name);
        if (strstr(taken, word.at) != NULL) continue;
        return setup_refuse(
            "check: --%s is about the built-in election; of programs every order of "
            "messages and wakes is explored, with --kills, --losses, --duplicates and --resigns",
            line->value[i].name);
    }
    const uint64_t judged =
        1u << PROPERTY_S1 | 1u << PROPERTY_S3 | 1u << PROPERTY_S6 | 1u << PROPERTY_L1;
    if ((options_number(line, "property", 0) & ~judged) != 0) {
        return setup_refuse("check: of programs it judges S1, S3, S6 and L1; `sweep` judges more");
    }
    return EXIT_HOLDS;
}

static uint8_t small(const struct options *line, const char *kind, uint8_t otherwise) {
    return (uint8_t)options_number(line, kind, otherwise);
}

static struct world_config config_of(const struct options *line) {
    return (struct world_config){
        .nodes = small(line, "nodes", 3),
        .kills = small(line, "kills", KILLS_DEFAULT),
        .losses = small(line, "losses", LOSSES_DEFAULT),
        .resigns = small(line, "resigns", RESIGNS_DEFAULT),
        .duplicates = small(line, "duplicates", DOUBLED_DEFAULT),
        .terms = small(line, "terms", 0),
        .channel = small(line, "channel", CHANNEL_DEFAULT),
        .properties = (uint32_t)options_number(line, "property", UINT32_MAX),
        .whole_answers = options_has(line, "whole-answers"),
    };
}

static enum err make_header(const struct options *line, uint8_t nodes, struct trace_header *header,
                            struct err_info *info) {
    struct settings settings = line->settings;
    struct complaints wrong;
    struct text why_not = text_in(info->text, sizeof info->text);
    settings.nodes = nodes;
    settings.given |= 1u << SETTING_NODES | 1u << SETTING_SEED;
    settings.seed = 0;
    const bool good = setup_header(&settings, NULL, NULL, header, &wrong);
    header->engine = ENGINE_CHECK;
    if (!good) text_add(&why_not, wrong.first.text);
    return good ? ERR_NONE : ERR_USAGE;
}

static enum err explore(struct program_check *self, const struct trace_header *header,
                        const struct world_config *config, struct err_info *info) {
    static char command[PROGRAM_COMMAND_BYTES];
    const struct explorer_limits limits = {
        .jobs = options_jobs(self->line, SEARCH_JOBS_MAX),
        .states_max = options_number(self->line, "states", UINT32_MAX / 2),
        .memory_max = check_memory_bytes(self->line),
        .interrupted = signals_interrupt,
        .tick = isatty(STDERR_FILENO) != 0 ? check_show_progress : NULL,
    };
    enum err err = programs_prepare(header, command, info);
    if (err != ERR_NONE) return err;
    err = explorer_open(&self->explorer, header, config, command, &programs_launcher, info);
    if (err != ERR_NONE) return err;
    self->explorer.reduces = !options_has(self->line, "no-reduction");
    err = explorer_run(&self->explorer, &limits, info);
    self->seconds = check_seconds();
    check_clear_progress();
    if (err != ERR_NONE) explorer_close(&self->explorer);
    return err;
}

enum err check_programs_search(struct program_check *self, const struct options *line,
                               struct err_info *info) {
    static struct trace_header header;
    struct world_config config = config_of(line);
    self->line = line;
    enum err err = make_header(line, config.nodes, &header, info);
    if (err != ERR_NONE) return err;
    check_begin();
    err = explore(self, &header, &config, info);
    /* what was lost for want of room may have told the leader: then only a search that remembers
     * such losses, and takes longer, can accuse */
    const uint8_t broken = self->explorer.result.broken;
    if (err == ERR_NONE && (broken == PROPERTY_S6 || broken == PROPERTY_L1) &&
        self->explorer.result.full > 0) {
        explorer_close(&self->explorer);
        config.overflows = true;
        err = explore(self, &header, &config, info);
    }
    return err;
}

int check_programs(const struct options *line, FILE *out) {
    static struct program_check self;
    struct err_info info = { "" };
    if (check_options(line) != EXIT_HOLDS) return EXIT_USAGE;
    enum err err = check_programs_search(&self, line, &info);
    if (err != ERR_NONE) return setup_fail(err, &info);
    const struct explored *result = &self.explorer.result;
    /* what was found with a wrong memory means nothing */
    if (result->broken != PROPERTY_COUNT && !result->forgets) {
        err = check_programs_tell(&self, options_json(line) ? NULL : out, &info);
    }
    const int code = exit_code_worse(setup_fail(err, &info), check_programs_report(&self, out));
    explorer_close(&self.explorer);
    return code;
}
