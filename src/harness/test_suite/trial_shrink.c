/* Builds and executes a plan for each subset that the shrinker proposes. */
#include "harness/test_suite/trial_shrink.h"

#include <stdlib.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/shrinker.h"
#include "harness/test_suite/trial.h"
#include "campaign/run.h"
#include "core/base/require.h"
#include "core/trace/event.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"

/* Attempts per subset of scheduled faults, since removing faults changes the timing of races. */
enum { VARIATIONS = 3 };

static_assert((int)PLAN_COMMANDS_MAX <= (int)ITEMS_MAX, "each command is an item");

struct shrink_state {
    const struct run_spec *spec;
    int starts_left;

    struct fault_plan *best;
    struct trial *failure; /* of `best` */

    struct fault_plan original, attempt;
    struct trial trial; /* of `attempt` */
    struct run_result result;
};

/* ---- each of these keeps a subset of `count` items, or returns false if it cannot ---- */

typedef bool keep_items(struct fault_plan *plan, struct item_set subset, int count);

/* Item 0 is the node with the highest number. */
static bool keep_nodes(struct fault_plan *plan, struct item_set subset, int count) {
    for (int i = 0; i < count; i++) {
        if (!item_set_has(subset, i) && !plan_remove_node(plan, (uint8_t)(count - 1 - i)))
            return false;
    }

    return true;
}

static bool keep_scheduled_faults(struct fault_plan *plan, struct item_set subset, int count) {
    plan->subset.dropped = subset;
    for (int i = 0; i < count; i++)
        item_set_toggle(&plan->subset.dropped, i);
    return true;
}

/* The last command is the first item.  The final repairs stay, since without them no leader would
 * be required. */
static bool keep_commands(struct fault_plan *plan, struct item_set subset, int count) {
    uint16_t new_count = 0;
    for (int i = 0; i < plan->command_count; i++) {
        if (i >= count || item_set_has(subset, count - 1 - i))
            plan->commands[new_count++] = plan->commands[i];
    }

    plan->command_count = new_count;
    return true;
}

/* ---- executing ---- */

static bool can_continue(const struct shrink_state *self) {
    return self->starts_left > 0 && self->result.err == ERR_NONE && !run_must_stop(self->spec);
}

static bool fails_after_repairs(const struct trial *trial) {
    return event_violation_start_us(&trial->violation) > trial->recorded.faults_end_us;
}

static bool has_same_failure(const struct shrink_state *self) {
    const struct trial *trial = &self->trial, *failure = self->failure;
    if (!trial->has_failed || trial->violation.property != failure->violation.property)
        return false;

    /* A missing leader during the faults is a different failure from one after the repairs, and is
     * legitimate for a program in which not every node votes. */
    if (self->best->programs != NULL && failure->violation.property == PROPERTY_RECOVERY &&
        fails_after_repairs(failure) && !fails_after_repairs(trial))
        return false;

    return self->best->is_recorded ||
           trial->recorded.command_count <= failure->recorded.command_count;
}

/* Returns true if the attempt has become the best plan. */
static bool try_attempt(struct shrink_state *self) {
    struct fault_plan *attempt = &self->attempt;
    attempt->subset.variation = self->best->subset.variation;

    for (int left = attempt->is_recorded ? 1 : VARIATIONS; left > 0 && can_continue(self); left--) {
        trial_execute(&self->trial, attempt, self->spec, NULL, &self->result);
        self->starts_left -= self->trial.node_start_count;
        if (has_same_failure(self)) {
            *self->best = *attempt;
            *self->failure = self->trial;
            return true;
        }

        attempt->subset.variation++;
    }

    return false;
}

static void shrink(struct shrink_state *self, keep_items *keep, int count) {
    struct shrinker shrinker;
    struct item_set subset;
    self->original = *self->best;
    shrinker_init(&shrinker, (struct shrink_task){
                                 .item_count = count, .passes_required = 1, .tries_empty = true });

    while (can_continue(self) && shrinker_next(&shrinker, &subset)) {
        self->attempt = self->original;
        (void)shrinker_report(&shrinker, subset,
                              keep(&self->attempt, subset, count) && try_attempt(self));
    }
}

int trial_shrink(struct trial *trial, struct fault_plan *plan, const struct run_spec *spec,
                 int max_node_starts) {
    REQUIRE(trial->has_failed);
    struct shrink_state *self = xcalloc(1, sizeof *self);

    self->spec = spec;
    self->starts_left = max_node_starts;
    self->best = plan;
    self->failure = trial;

    const uint8_t nodes = plan->config.node_count;
    if (plan->is_recorded) {
        shrink(self, keep_commands, plan_count_faults(plan));
        shrink(self, keep_nodes, nodes);
        if (plan->config.node_count < nodes)
            shrink(self, keep_commands, plan_count_faults(plan));
    } else {
        /* A different cluster size generates different schedules, so shrink the size first. */
        shrink(self, keep_nodes, nodes);
        shrink(self, keep_scheduled_faults, trial->reached_fault_count);
    }

    (void)diagnostics_report(self->result.err, &self->result.info);
    max_node_starts -= self->starts_left;
    free(self);
    return max_node_starts;
}
