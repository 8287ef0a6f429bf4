/* A trial: one simulated run of a fault plan (fault_plan.h), up to its first violation. */
#pragma once

#include <stdint.h>

#include "harness/random_faults/fault_plan.h"
#include "campaign/run.h"
#include "core/base/node.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"

/* The outcome of a trial, in addition to its struct run_result.  A large struct. */
struct trial {
    struct fault_plan recorded; /* the commands as they were executed */
    uint64_t situations;        /* a bit for each enum sometimes_kind */
    struct node_set leaders;    /* all nodes that have led */
    int reached_fault_count;    /* see struct nemesis */
    int node_start_count;
    /* Time from recorded.faults_end_us until a leader was elected, or -1 if none was elected in
     * time. */
    int64_t recovery_us;

    bool has_failed;
    struct event violation; /* the first violation */
};

/* Executes `plan`, whose header replaces that of `spec`.  Each event is passed to `sink` unless
 * that is NULL. */
void trial_execute(struct trial *self, const struct fault_plan *plan, const struct run_spec *spec,
                   struct event_sink *sink, struct run_result *result);

/* Returns the commands of a failed trial as a scenario that ends just after the violation.  The
 * caller frees it.  Prints an error and returns NULL on failure. */
struct scenario *trial_to_scenario(const struct trial *self);
