/* One run of the model checker.  It searches all states of the built-in election or of the user's
 * programs, within bounds, and writes a counterexample if a property is violated. */
#include "bench/check/check.h"

#include <inttypes.h>
#include <stdio.h>

#include "bench/check/counterexample.h"
#include "bench/check/program_check.h"
#include "bench/check/progress.h"
#include "bench/explore/config.h"
#include "bench/explore/search.h"
#include "bench/explore/search_election.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/judge/unjudged.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/programs.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"

/* Searches the states of the built-in election, and fills in the result in *self.  Returns
 * ERR_USAGE for a request that cannot be checked.  A violation is a result, not an error. */
static enum err search_election(struct check *self, struct err_info *info) {
    struct explore_config *config = &self->config;
    struct explore_result *result = &self->election;
    const bool no_quorum = config->elect.policy == QUORUM_NONE;
    if (config->whole_answers)
        return err_describe(info, ERR_USAGE,
                            "check: --whole-answers needs a program for the nodes: -- PROGRAM");

    if (config->liveness && no_quorum) {
        return err_describe(
            info, ERR_USAGE,
            "check: --liveness: --quorum none does not guarantee a leader; use active or majority");
    }

    /* Derive the timers that were not given, in the model's units of time.  That fails if one
     * exceeds 250 units; a tick is one unit, or five with drifting clocks. */
    if (!explore_configure(config, EXPLORE_UNIT_US)) {
        return err_describe(info, ERR_USAGE,
                            "check: these times are too long: a hop takes at most %d ticks, "
                            "everything else less than %d",
                            DELAY_TICKS_MAX, config->drift ? 50 : 250);
    }

    /* The election's guarantees rest on inequalities between its timers; --unsafe explores timers
     * that break them all the same. */
    const enum timer_inequality broken = timers_broken(&config->elect.timers);
    if (broken != INEQUALITY_COUNT && !self->request.settings.unsafe) {
        struct text text = text_local(300);
        timers_explain(&config->elect.timers, broken, config->tick_us, &text);
        return err_describe(info, ERR_USAGE, "check: %s (--unsafe allows it)", text.data);
    }

    /* With --start any, each combination of local states is a start state. */
    if (explore_starts(config) > self->request.limits.states_max) {
        return err_describe(info, ERR_USAGE,
                            "check: --start any: %" PRIu64
                            " ways to begin with these bounds, more than "
                            "the limit of %" PRIu64 " states; use fewer nodes or shorter timers",
                            explore_starts(config), self->request.limits.states_max);
    }

    if (!explore_run(config, &self->request.limits, result))
        return err_describe(info, ERR_NO_MEMORY, "out of memory for the search");

    self->stats = result->stats;
    self->broken = result->violated ? result->path.violation.property : PROPERTY_COUNT;
    self->fails = result->violated;

    /* The search is complete if no limit ended it, every message fitted into its state, and no
     * move was left out for its high term, unless --terms asked for that. */
    self->complete = self->stats.limit == LIMIT_NONE && self->stats.overflows == 0 &&
                     (self->stats.beyond_terms == 0 || self->request.bounds_terms);
    /* If L1 was not judged, either the search ended early or --liveness was not given. */
    const enum unjudged_reason why = config->liveness ? UNJUDGED_STOPPED : UNJUDGED_LIVENESS;
    if (check_is_asked(self, PROPERTY_L1) && !result->liveness.judged)
        self->unjudged.why[PROPERTY_L1] = no_quorum ? UNJUDGED_QUORUM : why;

    return ERR_NONE;
}

/* Searches the states of the user's programs, and fills in the result in *self.  Besides a
 * violation, it is a failure if their `memory` has a gap, or if no node leads in any state. */
static enum err search_programs(struct check *self, struct err_info *info) {
    struct program_check *check = &self->program;
    struct settings settings = self->request.settings;
    struct diagnostics diagnostics;
    /* Make the header of the counterexample's trace, as if --nodes and --seed 0 had been given. */
    settings.nodes = self->config.elect.nodes;
    settings.seed = 0;
    settings.given |= SETTING_BIT(NODES) | SETTING_BIT(SEED);
    /* The NULLs say that there is no scenario, and so no file to name in messages. */
    if (!setup_header(&settings, NULL, NULL, &check->header, &diagnostics))
        return err_describe(info, ERR_USAGE, "%s", diagnostics.first.text);

    check->header.engine = ENGINE_CHECK;
    check->config = self->config;

    /* Open the launcher, which starts all programs, and put a node's shell command into
     * self->command. */
    enum err err = programs_prepare(&check->header, self->command, info);
    if (err != ERR_NONE)
        return err;

    err = program_check_run(check, self->command, &programs_launcher, &self->request.limits, info);
    if (err != ERR_NONE)
        return err;

    /* The run may have derived the bound on terms, which the report shows. */
    self->config = check->config;
    self->stats = check->stats;
    self->unjudged = check->unjudged;
    self->broken = check->forgets ? PROPERTY_N1 : check->broken;
    self->complete = self->stats.limit == LIMIT_NONE && self->broken == PROPERTY_COUNT &&
                     check->doubt == UNJUDGED_NOT;
    self->fails = self->broken != PROPERTY_COUNT || (self->complete && !check->led);

    if (check->forgets) {
        text_format(self->detail, sizeof self->detail,
                    "the `memory` of %s leaves out something that changes its answer to %s",
                    node_name(check->gap.node), check->gap.input);
    } else if (check->doubt != UNJUDGED_NOT) {
        text_copy(self->detail, sizeof self->detail, unjudged_reason(check->doubt));
    } else if (self->complete && !check->led) {
        text_copy(self->detail, sizeof self->detail, "no node ever leads, in any order of events");
    }

    return ERR_NONE;
}

enum err check_run(struct check *self, const struct check_request *request, FILE *out,
                   struct err_info *info) {
    *self = (struct check){ .request = *request, .config = request->config };

    const int64_t began_us = clock_now_us();
    const bool into_log = out != NULL && !request->quiet;
    if (progress_begin(self, into_log) && !request->steps_only)
        self->request.limits.progress = progress_show;
    /* From here on, Ctrl-C or the time limit only interrupts the search, which still reports. */
    signals_install();
    if (request->time_limit_us > 0)
        signals_interrupt_after(request->time_limit_us);

    enum err err = request->programs ? search_programs(self, info) : search_election(self, info);
    self->searched = err == ERR_NONE;
    /* Where a timeout may expire at any time, no change of leader is needless.  With a clock
     * one may be, but the search does not ask. */
    const bool any_timeout = request->programs && !self->program.method.timed;
    if (request->settings.programs.stable ||
        (request->programs && check_is_asked(self, PROPERTY_L3)))
        self->unjudged.why[PROPERTY_L3] = any_timeout ? UNJUDGED_ANY_TIMEOUT : UNJUDGED_RUNS;
    self->seconds = (double)(clock_now_us() - began_us) / US_PER_S;
    /* The length before shrinking, for the line that says how much shorter the path has become. */
    self->steps_found = self->election.path.length;
    self->walked = self->election.path.walked || self->program.walked;

    /* Look for a shorter path, with fewer faults or nodes, unless --no-shrink was given. */
    if (self->searched && self->election.violated && !request->as_found)
        explore_shrink(&self->election, &self->request.limits);
    progress_end();

    /* With a gap in `memory`, the path that was found means nothing. */
    if (self->searched && self->broken != PROPERTY_COUNT && !self->program.forgets)
        err = counterexample_write(self, out, info);
    program_check_close(&self->program);
    return err;
}
