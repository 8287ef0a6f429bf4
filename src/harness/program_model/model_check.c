/* Dispatches to the search for the built-in election or for programs, and unifies their results. */
#include "harness/program_model/model_check.h"

#include "harness/program_model/counterexample.h"
#include "harness/program_model/model_request.h"
#include "harness/model_checker/explore_config.h"
#include "core/election/quorum.h"
#include "runtime/io/interrupt.h"
#include "runtime/program/launcher.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"

/* ---- the built-in election ---- */

static enum model_check_outcome outcome_of_election(const struct model_check *self) {
    const struct search_stats *stats = &self->stats;
    if (self->election.is_violated)
        return MODEL_CHECK_VIOLATED;
    if (stats->limit_reached != LIMIT_NONE)
        return MODEL_CHECK_STOPPED;

    const bool is_partial = stats->overflows > 0 || self->election.liveness.undecided_states > 0 ||
                            (stats->beyond_term_bound > 0 && !self->request.has_term_bound);
    return is_partial ? MODEL_CHECK_PARTIAL : MODEL_CHECK_PASSED;
}

static void search_election(struct model_check *self) {
    const struct explore_config *config = &self->request.config;
    if (model_request_configure(&self->request, &self->rejection) != ERR_NONE) {
        self->outcome = MODEL_CHECK_REJECTED;
        return;
    }

    explore_run(config, &self->request.limits, &self->election);

    self->stats = self->election.stats;
    self->steps_before_shrinking = self->election.path.length;
    self->outcome = outcome_of_election(self);
    if (config->cluster.policy == QUORUM_NONE)
        self->unchecked.reason[PROPERTY_RECOVERY] = UNCHECKED_NO_QUORUM;
    else if (!self->election.liveness.is_checked)
        self->unchecked.reason[PROPERTY_RECOVERY] =
            config->checks_liveness ? UNCHECKED_STOPPED : UNCHECKED_NEEDS_LIVENESS;
}

/* ---- programs ---- */

static enum model_check_outcome outcome_of_programs(const struct program_check *programs) {
    /* The signal may also have reached the programs, so their exit is not a violation. */
    if (signals_pending() != 0 &&
        (programs->has_memory_gap || programs->violated_property == PROPERTY_NODE_PROTOCOL))
        return MODEL_CHECK_STOPPED;

    if (programs->has_memory_gap)
        return MODEL_CHECK_MEMORY_GAP;
    if (programs->violated_property != PROPERTY_COUNT)
        return MODEL_CHECK_VIOLATED;
    if (programs->inconclusive_reason != UNCHECKED_NONE)
        return MODEL_CHECK_INCONCLUSIVE;
    if (programs->stats.limit_reached != LIMIT_NONE)
        return MODEL_CHECK_STOPPED;

    return programs->has_seen_leader ? MODEL_CHECK_PASSED : MODEL_CHECK_NO_LEADER;
}

/* `command` is in use until program_check_close(). */
static enum err search_programs(struct model_check *self, char *command, struct err_info *info) {
    struct program_check *programs = &self->program;
    enum err err = programs_prepare(&self->header, command, info);
    if (err != ERR_NONE)
        return err;

    programs->header = self->header;
    programs->config = self->request.config;
    err = program_check_run(programs, command, &programs_launcher, &self->request.limits, info);
    if (err == ERR_USAGE || err == ERR_BUDGET) {
        self->outcome = MODEL_CHECK_REJECTED;
        self->rejection = *info;
        return ERR_NONE;
    }

    self->header = programs->header;
    self->request.config = programs->config;
    self->stats = programs->stats;
    self->unchecked = programs->unchecked;
    self->outcome = outcome_of_programs(programs);
    return err;
}

/* ---- both ---- */

static bool can_check(const struct model_check *self, enum property property) {
    if (model_check_has_programs(self))
        return (PROGRAM_CHECK_PROPERTIES >> property & 1) != 0;
    return property == PROPERTY_RECOVERY ||
           (property_info(property)->traits & IS_MODEL_CHECKED) != 0;
}

/* Marks the applicable properties that the search did not check. */
static void mark_unchecked(struct model_check *self) {
    for (enum property property = 0; property < property_count_in_use(); property++) {
        enum unchecked_reason *reason = &self->unchecked.reason[property];
        if (!property_applies(property, self->header.subject, QUORUM_MAJORITY))
            continue;

        /* The node protocol requires `memory` to be complete, which is verified last. */
        if (property == PROPERTY_NODE_PROTOCOL)
            *reason =
                self->stats.limit_reached == LIMIT_INTERRUPT ? UNCHECKED_STOPPED : UNCHECKED_NONE;
        else if (!can_check(self, property))
            *reason = UNCHECKED_NEEDS_RUNS;
        else if (!explore_checks_property(&self->request.config, property))
            *reason = UNCHECKED_NOT_SELECTED;
    }
}

enum property model_check_failed_property(const struct model_check *self) {
    if (self->outcome == MODEL_CHECK_VIOLATED)
        return model_check_has_programs(self) ? self->program.violated_property
                                              : self->election.path.violation.property;
    if (self->outcome == MODEL_CHECK_MEMORY_GAP)
        return PROPERTY_NODE_PROTOCOL;

    return self->outcome == MODEL_CHECK_NO_LEADER ? PROPERTY_RECOVERY : PROPERTY_COUNT;
}

enum err model_check_run(struct model_check *self, struct err_info *info) {
    const int64_t start_us = clock_now_us();
    char command[PROGRAM_COMMAND_BYTES];
    enum err err = ERR_NONE;
    if (model_check_has_programs(self))
        err = search_programs(self, command, info);
    else
        search_election(self);
    self->search_us = clock_now_us() - start_us;
    self->is_from_simulation =
        self->election.path.is_from_simulation || self->program.is_from_simulation;
    mark_unchecked(self);

    if (err == ERR_NONE && self->election.is_violated && self->request.should_shrink)
        explore_shrink(&self->election, &self->request.limits);
    if (err == ERR_NONE && self->outcome == MODEL_CHECK_VIOLATED)
        err = counterexample_replay(self, info);

    program_check_close(&self->program);
    return err;
}
