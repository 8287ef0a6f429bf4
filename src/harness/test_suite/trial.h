/* One plan, played up to its first violation. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/fault_plan.h"
#include "campaign/run.h"
#include "core/base/node.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"

/* What a plan has come to, beyond the result of its run.  Large. */
struct trial {
    struct fault_plan done;  /* the same run, as its commands were carried out */
    uint64_t seen;           /* a bit for each enum sometimes_kind */
    struct node_set leaders; /* all that have led */
    int reached;             /* see struct aim */
    int lives;               /* how often a node has started */
    int64_t recovered_us;    /* from calm_us until there was a leader; -1: not in time */

    bool has_failed;
    struct event violation; /* the first */
};

/* Plays the plan, whose header replaces that of `spec`.  Unless `to` is NULL, it gets each event.
 */
void trial_play(struct trial *self, const struct fault_plan *plan, const struct run_spec *spec,
                struct event_sink *to, struct run_result *result);

/* Returns the commands of a trial that has failed as a scenario, which ends just after the
 * violation.  The caller frees it.  NULL after an error, which it has printed. */
struct scenario *trial_scenario(const struct trial *self);
