/* The nemesis of simulated runs: executes fault schedules (harness/random_faults/schedule.h) in
 * virtual time by watching the events of a run and issuing commands.
 *
 * It issues only ordinary commands, one microsecond after the step that triggers them.  A scenario
 * can therefore reproduce them, and a failure shrinks like any other.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/triggers.h"
#include "harness/random_faults/active_faults.h"
#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_generator.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/config.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Large.  The members up to reached_fault_count are public. */
struct nemesis {
    /* end_us is the end of the run; both are TIME_NEVER until known. */
    int64_t faults_end_us, end_us;
    bool has_permanent_faults; /* some faults are never repaired; false if the plan overflowed */
    /* Upper bound on the scheduled faults reached so far, including dropped ones. */
    int reached_fault_count;

    const struct fault_plan *plan; /* borrowed, like the options and the state */
    const struct plan_options *options;
    const struct state *state;
    struct elect_config elect; /* its vote_timeout_us is P, the failover time */
    struct schedule_generator generator;
    struct rng rng;
    struct triggers triggers;
    struct active_faults active;

    struct schedule schedule;
    int schedules_begun;
    int max_schedules;        /* maximum for the whole run */
    int next_fault;           /* index of the next fault to inject */
    int steps_to_skip;        /* matching steps to skip before injecting it */
    bool is_awaiting_trigger; /* waiting for its trigger */
    bool has_extended_wait;
    int renewal_count;      /* seen while waiting */
    uint8_t actor;          /* the node whose step triggered it, or NODE_NONE */
    int64_t quiet_until_us; /* end of the previous stage's quiet period */
    int64_t await_from_us;  /* earlier triggers are ignored */
    int64_t inject_us;      /* latest time of injection */
    int64_t poll_us;        /* just after an instant with steps, or TIME_NEVER */

    int64_t revive_us[NODES_MAX]; /* per node that crashed mid-response, or TIME_NEVER */
    int commands_left;
    bool has_wiped;
    bool has_slow_network; /* the network is slow until the faults end */
};

/* Initializes the nemesis for a plan whose faults are yet to be generated.  `state` is the state of
 * the run, and need not be initialized yet. */
void nemesis_init(struct nemesis *self, const struct fault_plan *plan, const struct state *state);

/* Handles the next event, after it has been applied to the state. */
void nemesis_on_event(struct nemesis *self, const struct event *event);

/* Returns when nemesis_invoke() is due, or TIME_NEVER once the faults are over. */
int64_t nemesis_next_us(const struct nemesis *self);

/* Sets *out to the commands that are due now.  All commands of a run, plus those of
 * plan_add_final_repairs(), fit into a plan. */
void nemesis_invoke(struct nemesis *self, int64_t now_us, struct command_batch *out);
