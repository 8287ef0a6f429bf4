#include "commands/check_request.h"

#include <string.h>

#include "base/error.h"
#include "base/text.h"
#include "check/check.h"
#include "commands/options.h"
#include "explore/config.h"
#include "explore/search.h"
#include "io/interrupt.h"
#include "scenario/setting.h"
#include "trace/property.h"

enum { FIRST_PASS = 50000 };   /* states of programs: about a tenth of a second */
enum { BASE_BYTES = 6 << 20 }; /* resident beside the search */

static uint8_t number(const struct options *line, const char *name, uint8_t otherwise) {
    return (uint8_t)options_number(line, name, otherwise);
}

/* Sets self->limits and self->config. */
static void read_search(struct check_request *self, const struct options *line) {
    const bool programs = self->programs;
    const bool reduce = !options_has(line, "no-reduction");
    uint64_t bytes = options_bytes(line, "memory", (uint64_t)DEFAULT_MEMORY_GIB << 30);
    bytes = bytes > BASE_BYTES ? bytes - BASE_BYTES : 0;

    self->limits = (struct search_limits){
        .jobs = options_jobs(line, SEARCH_JOBS_MAX),
        .states_max = options_number(line, "states", UINT32_MAX / 2),
        .memory_max = bytes < SIZE_MAX / 4 ? (size_t)bytes : SIZE_MAX / 4,
        .interrupted = signals_interrupt,
    };

    self->config = (struct explore_config){
        .elect = { .nodes = number(line, "nodes", 3),
                   .policy = line->settings.quorum,
                   .broken = line->settings.broken },
        .channel = number(line, "channel", 2),
        .properties = (uint32_t)options_word_bits(line, "property", UINT32_MAX),
        .ticks = { number(line, "hop", 0), number(line, "hop-timeout", 0),
                   number(line, "heartbeat", 0), number(line, "lease", 0),
                   number(line, "promise", 0), number(line, "stand", 0) },
        .drift = options_word_index(line, "clocks", 0) == 1,
        .any = options_word_index(line, "start", 0) == 1,
        .between_ticks = options_has(line, "between-ticks"),
        .reductions = reduce ? REDUCE_ALL : 1 << REDUCE_TERMS, /* or states would never end */
        .whole_answers = options_has(line, "whole-answers"),
        .symmetry = reduce,
        .first_pass = reduce ? FIRST_PASS : 0,
    };

    if (programs) self->config.highest_term = number(line, "terms", 0);
    else self->config.term_spread = number(line, "terms", EXPLORE_TERMS_MAX);

#define X(symbol, name, count, help) self->config.bound[BOUND_##symbol] = number(line, name, count);
    BOUNDS(X)
#undef X
    if (programs) self->config.bound[BOUND_DUPLICATES] = number(line, "duplicates", 1);
    self->config.liveness =
        options_has(line, "liveness") ||
        (options_has(line, "property") && (self->config.properties >> PROPERTY_L1 & 1) != 0);
}

/* ERR_USAGE: an option or a property is only about the built-in election. */
static enum err refuse_for_programs(const struct options *line, struct err_info *info) {
    static const char allowed[] =
        " nodes resigns kills losses terms duplicates channel property states "
        "memory time jobs trace format force quiet no-reduction judge whole-answers ";
    for (int i = 0; i < line->value_count; i++) {
        if (strstr(allowed, text_temp(" %s ", line->value[i].name)) != NULL) continue;
        return err_say(
            info, ERR_USAGE,
            "check: --%s is about the built-in election; of programs every order of "
            "messages and wakes is explored, with --kills, --losses, --duplicates and --resigns",
            line->value[i].name);
    }

    const uint64_t judged =
        1u << PROPERTY_S1 | 1u << PROPERTY_S3 | 1u << PROPERTY_S6 | 1u << PROPERTY_L1;
    if ((options_word_bits(line, "property", 0) & ~judged) != 0)
        return err_say(info, ERR_USAGE,
                       "check: of programs it judges S1, S3, S6 and L1; `sweep` judges more");
    return ERR_NONE;
}

enum err check_request_read(struct check_request *self, const struct options *line,
                            struct err_info *info) {
    *self = (struct check_request){
        .programs = settings_have(&line->settings, SETTING_PROGRAM),
        .settings = line->settings,
        .bounds_terms = options_has(line, "terms"),
        .time_limit_us = options_us(line, "time", 0),
        .as_found = options_has(line, "no-shorten"),
        .quiet = options_has(line, "quiet"),
        .trace = options_text(line, "trace"),
        .overwrite = options_overwrite_policy(line),
    };
    read_search(self, line);
    return self->programs ? refuse_for_programs(line, info) : ERR_NONE;
}
