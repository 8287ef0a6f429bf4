/* Makes a plan of each part that the shrinker proposes, and plays it. */
#include "harness/test_suite/trial_shrink.h"

#include <stdlib.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/shrinker.h"
#include "harness/test_suite/trial.h"
#include "campaign/run.h"
#include "core/base/require.h"
#include "core/trace/event.h"
#include "runtime/session/setup.h"

/* Aimed faults get so many runs, since without some of them the race to be won is another. */
enum { VARIATIONS = 3 };

_Static_assert((int)FAULTS_MAX <= (int)ITEMS_MAX, "each command is an item");

struct shrinking {
    const struct run_spec *spec;
    int lives_left;

    struct fault_plan *best;
    struct trial *failure; /* of that plan */

    struct fault_plan whole, attempt;
    struct trial trial; /* of the attempt */
    struct run_result result;
};

/* ---- each of these keeps a part of `count` items, or returns false if it cannot ---- */

typedef bool keep_items(struct fault_plan *plan, struct item_set part, int count);

/* The worst candidate is the first item. */
static bool keep_nodes(struct fault_plan *plan, struct item_set part, int count) {
    for (int i = 0; i < count; i++) {
        if (!items_have(part, i) && !plan_without_node(plan, (uint8_t)(count - 1 - i)))
            return false;
    }

    return true;
}

static bool keep_aimed_faults(struct fault_plan *plan, struct item_set part, int count) {
    plan->part.dropped = part;
    for (int i = 0; i < count; i++)
        items_flip(&plan->part.dropped, i);
    return true;
}

/* The last command is the first item.  The cures stay: without them no leader would be due. */
static bool keep_commands(struct fault_plan *plan, struct item_set part, int count) {
    uint16_t kept = 0;
    for (int i = 0; i < plan->count; i++) {
        if (i >= count || items_have(part, count - 1 - i))
            plan->fault[kept++] = plan->fault[i];
    }

    plan->count = kept;
    return true;
}

/* ---- playing ---- */

static bool may_go_on(const struct shrinking *self) {
    return self->lives_left > 0 && self->result.err == ERR_NONE && !run_must_stop(self->spec);
}

static bool fails_after_cures(const struct trial *trial) {
    return event_violated_us(&trial->violation) > trial->done.calm_us;
}

static bool fails_alike(const struct shrinking *self) {
    const struct trial *trial = &self->trial, *failure = self->failure;
    if (!trial->has_failed || trial->violation.property != failure->violation.property)
        return false;

    /* To miss a leader amid the faults is another claim than to miss one after the cures, and one
     * that is false of a program in which not every node votes. */
    if (self->best->programs != NULL && failure->violation.property == PROPERTY_L1 &&
        fails_after_cures(failure) && !fails_after_cures(trial))
        return false;

    return self->best->as_done || trial->done.count <= failure->done.count;
}

/* Returns true if the attempt has become the best plan. */
static bool try_attempt(struct shrinking *self) {
    struct fault_plan *attempt = &self->attempt;
    attempt->part.variation = self->best->part.variation;

    for (int left = attempt->as_done ? 1 : VARIATIONS; left > 0 && may_go_on(self); left--) {
        trial_play(&self->trial, attempt, self->spec, NULL, &self->result);
        self->lives_left -= self->trial.lives;
        if (fails_alike(self)) {
            *self->best = *attempt;
            *self->failure = self->trial;
            return true;
        }

        attempt->part.variation++;
    }

    return false;
}

static void shrink(struct shrinking *self, keep_items *keep, int count) {
    struct shrinker shrinker;
    struct item_set part;
    self->whole = *self->best;
    shrinker_begin(&shrinker,
                   (struct shrink_task){ .count = count, .tries = 1, .tries_empty = true });

    while (may_go_on(self) && shrinker_next(&shrinker, &part)) {
        self->attempt = self->whole;
        (void)shrinker_result(&shrinker, part,
                              keep(&self->attempt, part, count) && try_attempt(self));
    }
}

int trial_shrink(struct trial *trial, struct fault_plan *plan, const struct run_spec *spec,
                 int lives) {
    REQUIRE(trial->has_failed);
    struct shrinking *self = calloc(1, sizeof *self);
    if (self == NULL) {
        (void)exit_code_report(ERR_NO_MEMORY, NULL);
        return 0;
    }

    self->spec = spec;
    self->lives_left = lives;
    self->best = plan;
    self->failure = trial;

    const uint8_t nodes = plan->config.nodes;
    if (plan->as_done) {
        shrink(self, keep_commands, plan_count_faults(plan));
        shrink(self, keep_nodes, nodes);
        if (plan->config.nodes < nodes)
            shrink(self, keep_commands, plan_count_faults(plan));
    } else {
        /* Another size draws other schedules, so it is settled first. */
        shrink(self, keep_nodes, nodes);
        shrink(self, keep_aimed_faults, trial->reached);
    }

    (void)exit_code_report(self->result.err, &self->result.info);
    lives -= self->lives_left;
    free(self);
    return lives;
}
