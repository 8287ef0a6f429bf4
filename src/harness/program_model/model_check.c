/* Runs the search that suits the nodes, and says what came of it in the same terms for both. */
#include "harness/program_model/model_check.h"

#include "harness/program_model/counterexample.h"
#include "harness/program_model/model_request.h"
#include "harness/model_checker/config.h"
#include "core/election/quorum.h"
#include "runtime/io/interrupt.h"
#include "runtime/program/launcher.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"

/* ---- the built-in election ---- */

static enum check_outcome outcome_of_election(const struct check *self) {
    const struct search_stats *stats = &self->stats;
    if (self->election.violated)
        return CHECK_VIOLATED;
    if (stats->limit != LIMIT_NONE)
        return CHECK_STOPPED;

    const bool is_partial = stats->overflows > 0 || self->election.liveness.unsure > 0 ||
                            (stats->beyond_terms > 0 && !self->request.bounds_terms);
    return is_partial ? CHECK_PARTIAL : CHECK_HOLDS;
}

static enum err search_election(struct check *self, struct err_info *info) {
    const struct explore_config *config = &self->request.config;
    if (model_request_complete(&self->request, &self->refusal) != ERR_NONE) {
        self->outcome = CHECK_REFUSED;
        return ERR_NONE;
    }

    if (!explore_run(config, &self->request.limits, &self->election))
        return err_describe(info, ERR_NO_MEMORY, "out of memory for the search");

    self->stats = self->election.stats;
    self->steps_found = self->election.path.length;
    self->outcome = outcome_of_election(self);
    if (config->elect.policy == QUORUM_NONE)
        self->unjudged.why[PROPERTY_L1] = UNJUDGED_QUORUM;
    else if (!self->election.liveness.judged)
        self->unjudged.why[PROPERTY_L1] = config->liveness ? UNJUDGED_STOPPED : UNJUDGED_LIVENESS;

    return ERR_NONE;
}

/* ---- programs ---- */

static enum check_outcome outcome_of_programs(const struct program_check *found) {
    /* A signal may have reached the programs, too, and then it is no mistake that they end. */
    if (signals_pending() != 0 && (found->forgets || found->broken == PROPERTY_N1))
        return CHECK_STOPPED;

    if (found->forgets)
        return CHECK_MEMORY_GAP;
    if (found->broken != PROPERTY_COUNT)
        return CHECK_VIOLATED;
    if (found->doubt != UNJUDGED_NOT)
        return CHECK_DOUBTFUL;
    if (found->stats.limit != LIMIT_NONE)
        return CHECK_STOPPED;

    return found->led ? CHECK_HOLDS : CHECK_NEVER_LEADS;
}

/* `command` is in use until program_check_close(). */
static enum err search_programs(struct check *self, char *command, struct err_info *info) {
    struct program_check *found = &self->program;
    enum err err = programs_prepare(&self->header, command, info);
    if (err != ERR_NONE)
        return err;

    found->header = self->header;
    found->config = self->request.config;
    err = program_check_run(found, command, &programs_launcher, &self->request.limits, info);
    if (err == ERR_USAGE || err == ERR_BUDGET) {
        self->outcome = CHECK_REFUSED;
        self->refusal = *info;
        return ERR_NONE;
    }

    self->header = found->header;
    self->request.config = found->config;
    self->stats = found->stats;
    self->unjudged = found->unjudged;
    self->outcome = outcome_of_programs(found);
    return err;
}

/* ---- both ---- */

static bool can_check(const struct check *self, enum property property) {
    if (check_has_programs(self))
        return (PROGRAM_CHECK_PROPERTIES >> property & 1) != 0;
    return property == PROPERTY_L1 || (property_info(property)->traits & FOR_CHECK) != 0;
}

/* Adds the properties of these nodes at which the search has not looked at all. */
static void note_unchecked(struct check *self) {
    for (enum property property = 0; property < properties_in_use(); property++) {
        enum unjudged_reason *why = &self->unjudged.why[property];
        if (!property_applies(property, self->header.subject, QUORUM_MAJORITY))
            continue;

        /* The node protocol includes that `memory` is complete, which is tested last. */
        if (property == PROPERTY_N1)
            *why = self->stats.limit == LIMIT_INTERRUPT ? UNJUDGED_STOPPED : UNJUDGED_NOT;
        else if (!can_check(self, property))
            *why = UNJUDGED_RUNS;
        else if (!explore_judges(&self->request.config, property))
            *why = UNJUDGED_UNASKED;
    }
}

enum property check_failed_property(const struct check *self) {
    if (self->outcome == CHECK_VIOLATED)
        return check_has_programs(self) ? self->program.broken
                                        : self->election.path.violation.property;
    if (self->outcome == CHECK_MEMORY_GAP)
        return PROPERTY_N1;

    return self->outcome == CHECK_NEVER_LEADS ? PROPERTY_L1 : PROPERTY_COUNT;
}

enum err check_run(struct check *self, struct err_info *info) {
    const int64_t began_us = clock_now_us();
    char command[PROGRAM_COMMAND_BYTES];
    enum err err = check_has_programs(self) ? search_programs(self, command, info)
                                            : search_election(self, info);
    self->search_us = clock_now_us() - began_us;
    self->is_from_walk = self->election.path.walked || self->program.walked;
    note_unchecked(self);

    if (err == ERR_NONE && self->election.violated && self->request.shrinks)
        explore_shrink(&self->election, &self->request.limits);
    if (err == ERR_NONE && self->outcome == CHECK_VIOLATED)
        err = counterexample_replay(self, info);

    program_check_close(&self->program);
    return err;
}
