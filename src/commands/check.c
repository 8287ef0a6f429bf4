#include "commands/check.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "commands/check_programs.h"
#include "commands.h"

/* ---- from the command line to a search --------------------------------------------------- */

static uint8_t small(const struct options *options, const char *kind, uint8_t otherwise) {
    return (uint8_t)options_number(options, kind, otherwise);
}

size_t check_memory_bytes(const struct options *line) {
    const uint64_t bytes = options_number(line, "memory", UINT64_C(4) << 30);
    return bytes < SIZE_MAX / 4 ? (size_t)bytes : SIZE_MAX / 4;
}

static void fill(struct check_options *self, const struct options *options) {
    struct explore_config *config = &self->config;
    *self = (struct check_options){
        .line = options,
        .config = { .elect = { .broken = options->settings.broken },
                    .any = options_number(options, "start", 0) == 1,
                    .drift = options_number(options, "clocks", 0) == 1,
                    .terms = small(options, "terms", TERMS_MAX),
                    .channel = small(options, "channel", 2),
                    .properties = (uint32_t)options_number(options, "property", UINT32_MAX),
                    /* without relative terms there is no end of states */
                    .reductions =
                        options_has(options, "no-reduction") ? 1 << REDUCE_TERMS : REDUCE_ALL },
        .ticks = { .hop = small(options, "hop", 0),
                   .hop_timeout = small(options, "hop-timeout", 0),
                   .heartbeat = small(options, "heartbeat", 0),
                   .lease = small(options, "lease", 0),
                   .promise = small(options, "promise", 0),
                   .stand = small(options, "stand", 0) },
        .search = { .jobs = options_jobs(options, SEARCH_JOBS_MAX),
                    .states_max = options_number(options, "states", UINT32_MAX / 2),
                    .memory_max = check_memory_bytes(options),
                    .exact = options_has(options, "exact") },
    };
#define X(symbol, name, count, help) config->bound[BOUND_##symbol] = small(options, name, count);
    BOUNDS(X)
#undef X
    self->search.liveness =
        options_has(options, "liveness") ||
        (options_has(options, "property") && (config->properties >> PROPERTY_L1 & 1u) != 0);
}

/* Why some searches make no sense. */
static int take(struct check_options *self, const struct options *options) {
    const enum quorum_policy quorum = options->settings.quorum;
    const struct timers *timers = &self->config.elect.timers;
    fill(self, options);
    if (options_has(options, "whole-answers"))
        return setup_refuse("check: --whole-answers needs a program for the nodes: -- PROGRAM");
    if (self->search.liveness && quorum == QUORUM_NONE) {
        return setup_refuse("check: --liveness: nothing is promised with quorum none; use active "
                            "or majority");
    }
    if (!explore_config_timers(&self->config, small(options, "nodes", 3), quorum, &self->ticks,
                               EXPLORE_UNIT_US)) {
        return setup_refuse("check: these times are too long: a hop takes at most %d ticks, "
                            "everything else less than %d",
                            DELAY_TICKS_MAX, self->config.drift ? 50 : 250);
    }
    const enum timer_inequality broken = timers_broken(timers);
    if (broken != INEQUALITY_COUNT && !options->settings.unsafe) {
        struct text text = text_local(300);
        timers_explain(timers, broken, self->config.tick_us, &text);
        return setup_refuse("check: %s (--unsafe allows it)", text.at);
    }
    const uint64_t starts = start_count(&self->config);
    if (starts <= self->search.states_max) return EXIT_HOLDS;
    return setup_refuse("check: --start any: %" PRIu64 " ways to begin with these bounds, more "
                        "than the limit of %" PRIu64 " states; fewer nodes, or shorter times",
                        starts, self->search.states_max);
}

/* ---- progress, on a terminal only ------------------------------------------------------- */

static int64_t began_us, shown_us;

void check_begin(void) {
    began_us = shown_us = clock_now_us();
    signals_install();
}

double check_seconds(void) {
    return (double)(clock_now_us() - began_us) / US_PER_S;
}

void check_clear_progress(void) {
    if (shown_us > began_us) fputs("\r\033[K", stderr);
}

void check_show_progress(const struct search_progress *progress) {
    const int64_t now_us = clock_now_us();
    if (now_us - shown_us < US_PER_S / 5) return;
    shown_us = now_us;
    const uint64_t transitions = atomic_load(&progress->transitions);
    const double seconds = check_seconds();
    print(stderr,
          "\r%" PRIu64 " states, %" PRIu64 " transitions, depth %" PRIu32
          ", %.0f s, %.2f M/s\033[K",
          atomic_load(&progress->states), transitions, atomic_load(&progress->depth), seconds,
          (double)transitions / seconds / 1e6);
    fflush(stderr);
}

/* ---- all together ----------------------------------------------------------------------- */

int check_main(const struct options *line) {
    static struct check_options options;
    static struct search_result result;
    static struct counterexample found;
    static struct search_progress progress;
    struct err_info info = { "" };
    const char *trace = options_text(line, "trace");
    /* a trace on stdout has it for itself */
    FILE *out = trace != NULL && strcmp(trace, "-") == 0 ? stderr : stdout;
    if (trace != NULL && output_check(line, trace, OUTPUT_TRACE, &info) != ERR_NONE) {
        return setup_fail(ERR_USAGE, &info);
    }
    if (settings_have(&line->settings, SETTING_PROGRAM)) return check_programs(line, out);
    if (take(&options, line) != EXIT_HOLDS) return EXIT_USAGE;
    options.search.interrupted = signals_interrupt;
    options.search.progress = &progress;
    if (isatty(STDERR_FILENO) != 0) options.search.tick = check_show_progress;
    check_begin();
    enum err err = search_run(&options.config, &options.search, &result, &info);
    const double seconds = check_seconds();
    const bool searched = err == ERR_NONE;
    if (searched && result.violated) check_shorten(&options, &result, &found);
    check_clear_progress();
    if (searched && result.violated) {
        const bool json = options_json(line);
        err = check_write(json ? NULL : out, &options, &found, &info);
    }
    const int code = setup_fail(err, &info);
    if (!searched) return code;
    /* what was found counts, even if its trace could not be written */
    return exit_code_worse(
        code, check_report(out, &options, &result, result.violated ? &found : NULL, seconds));
}
