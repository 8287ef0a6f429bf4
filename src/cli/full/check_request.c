/* Turns the options of `check` into a request for the model checker.  The nodes run either the
 * built-in election or the user's programs. */
#include "cli/full/check_request.h"

#include <string.h>

#include "bench/check/check.h"
#include "bench/check/program_check.h"
#include "bench/explore/config.h"
#include "bench/explore/search.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/property.h"
#include "runtime/io/interrupt.h"

enum { FIRST_PASS = 50000 };   /* states of programs: about a tenth of a second */
enum { BASE_BYTES = 6 << 20 }; /* resident beside the search */

/* Returns the value of an option that is a small number, or `otherwise` if it was not given. */
static uint8_t number(const struct options *options, const char *name, uint8_t otherwise) {
    return (uint8_t)options_number(options, name, otherwise);
}

/* The same for an option whose row has its default. */
static uint8_t preset_number(const struct options *options, const char *name) {
    return (uint8_t)options_value(options, name).number;
}

/* Sets the resources that the search may use (self->limits) and the model that it explores
 * (self->config).  An option that was not given gets its default. */
static void read_search(struct check_request *self, const struct options *options) {
    const bool programs = self->programs;
    const bool reduce = !options_has(options, "no-reduction");
    uint64_t bytes = options_value(options, "memory").bytes;

    /* --memory is about the whole process, so the search gets what the rest leaves. */
    bytes = bytes > BASE_BYTES ? bytes - BASE_BYTES : 0;

    /* The caps on states and bytes stay well below the ranges of their types. */
    self->limits = (struct search_limits){
        .jobs = options_jobs(options, SEARCH_JOBS_MAX),
        .states_max = options_number(options, "states", UINT32_MAX / 2),
        .memory_max = bytes < SIZE_MAX / 4 ? (size_t)bytes : SIZE_MAX / 4,
        .interrupted = signals_interrupt,
    };

    /* Word 1 of --clocks is "drift", and of --start "any" (arbitrary start states). */
    self->config = (struct explore_config){
        .elect = { .nodes = preset_number(options, "nodes"),
                   .policy = options->settings.quorum,
                   .broken = options->settings.broken },
        .channel = preset_number(options, "channel"),
        .properties = (uint32_t)options_word_bits(options, "property", UINT32_MAX),
        .ticks = { number(options, "hop", 0), number(options, "hop-timeout", 0),
                   number(options, "heartbeat", 0), number(options, "lease", 0),
                   number(options, "vote-timeout", 0), number(options, "pre-vote-interval", 0) },
        .drift = options_value(options, "clocks").word_index == 1,
        .any = options_value(options, "start").word_index == 1,
        .between_ticks = options_has(options, "between-ticks"),
        .reductions = reduce ? REDUCE_ALL : 1 << REDUCE_TERMS, /* or states would never end */
        .whole_answers = options_has(options, "whole-answers"),
        .symmetry = reduce,
        .first_pass = reduce ? FIRST_PASS : 0,
    };

    if (programs)
        self->config.highest_term = number(options, "terms", 0);
    else
        self->config.term_spread = number(options, "terms", EXPLORE_TERMS_MAX);

#define X(symbol, name, count, help)                                                               \
    self->config.bound[BOUND_##symbol] = preset_number(options, name);
    BOUNDS(X)
#undef X

    /* Without --property all bits of `properties` are set, but L1 has to be asked for. */
    self->config.liveness =
        options_has(options, "liveness") ||
        (options_has(options, "property") && (self->config.properties >> PROPERTY_L1 & 1) != 0);
}

/* Sets what only programs have: the messages of --tell, and the bounds of a search with a clock.
 * Returns ERR_USAGE if one of them is wrong. */
static enum err read_for_programs(struct explore_config *config, const struct options *options,
                                  struct err_info *info) {
    const int64_t until_ms = (options_us(options, "for", 0) + US_PER_MS - 1) / US_PER_MS;
    if (until_ms > EXPLORE_UNTIL_MAX_MS) {
        return err_describe(info, ERR_USAGE, "check: --for is at most %ds; `sweep` runs longer",
                            EXPLORE_UNTIL_MAX_MS / 1000);
    }

    if (options_has(options, "tells") && options->repeated_count == 0)
        return err_describe(info, ERR_USAGE, "check: --tells needs a message: give --tell, too");

    config->until_ms = (uint16_t)until_ms;
    config->bounds_late = options_has(options, "late");
    config->messages = options->repeated;
    config->message_count = (uint8_t)options->repeated_count;
    config->tells = preset_number(options, "tells");
    return ERR_NONE;
}

/* Returns ERR_USAGE if an option was given that makes sense only for programs. */
static enum err refuse_for_election(const struct options *options, struct err_info *info) {
    static const char *const names[] = { "for", "tells", "whole-answers" };
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (options_has(options, names[i]))
            return err_describe(
                info, ERR_USAGE,
                "check: --%s needs a program for the nodes: ringleader ... -- PROGRAM", names[i]);
    }

    return ERR_NONE;
}

/* Returns ERR_USAGE, with a message in *info, if an option or a property was given that makes
 * sense only for the built-in election.  The nodes are known to be programs. */
static enum err refuse_for_programs(const struct options *options, struct err_info *info) {
    /* The options that apply to programs, with a blank on both sides of each name. */
    static const char allowed[] =
        " nodes resigns kills losses terms duplicates channel property states tell tells for late "
        "memory time jobs trace format force quiet no-reduction require whole-answers voters ";

    for (int i = 0; i < options->value_count; i++) {
        if (strstr(allowed, text_temp(" %s ", options->value[i].name)) != NULL)
            continue;

        return err_describe(
            info, ERR_USAGE,
            "check: --%s is about the built-in election; for programs, every order of messages and "
            "timeouts is explored, with --kills, --losses, --duplicates and --resigns",
            options->value[i].name);
    }

    if ((options_word_bits(options, "property", 0) & ~(uint64_t)PROGRAM_CHECK_PROPERTIES) != 0)
        return err_describe(
            info, ERR_USAGE,
            "check: for programs it can check S1 (election safety), S2 (single leader), S3 (vote "
            "and term), S6 (known leader) and L1 (recovery); `sweep` checks more");

    return ERR_NONE;
}

enum err check_request_read(struct check_request *self, const struct options *options,
                            struct err_info *info) {
    *self = (struct check_request){
        .programs = settings_have(&options->settings, SETTING_PROGRAM),
        .settings = options->settings,
        .bounds_terms = options_has(options, "terms"),
        .time_limit_us = options_us(options, "time", 0),
        .as_found = options_has(options, "no-shrink"),
        .quiet = options_has(options, "quiet"),
        .trace = options_text(options, "trace"),
        .overwrite = options_overwrite_policy(options),
    };
    read_search(self, options);
    if (!self->programs && settings_have(&self->settings, SETTING_VOTERS))
        return err_describe(info, ERR_USAGE, "check: " VOTERS_NEED_PROGRAM);

    enum err err = options_check_tells(options, info);
    if (err == ERR_NONE)
        err = self->programs ? refuse_for_programs(options, info)
                             : refuse_for_election(options, info);
    if (err == ERR_NONE && self->programs)
        err = read_for_programs(&self->config, options, info);
    return err;
}
