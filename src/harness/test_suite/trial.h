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
    struct fault_plan recorded; /* the same run, as its commands were carried out */
    uint64_t situations;        /* a bit for each enum sometimes_kind */
    struct node_set leaders;    /* all that have led */
    int reached_faults;         /* see struct nemesis */
    int node_starts;            /* how often a node has started */
    int64_t recovered_us;       /* from faults_end_us until there was a leader; -1: not in time */

    bool has_failed;
    struct event violation; /* the first */
};

/* Plays the plan, whose header replaces that of `spec`.  Unless `to` is NULL, it gets each event.
 */
void trial_execute(struct trial *self, const struct fault_plan *plan, const struct run_spec *spec,
                   struct event_sink *sink, struct run_result *result);

/* Returns the commands of a trial that has failed as a scenario, which ends just after the
 * violation.  The caller frees it.  NULL after an error, which it has printed. */
struct scenario *trial_scenario(const struct trial *self);
