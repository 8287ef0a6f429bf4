/* The nemesis of simulated runs, as in Jepsen: injects the faults of a schedule (schedule.h) by
 * watching the events of a run and issuing commands.
 *
 * It issues only ordinary scenario commands, one microsecond after the step that triggers them.  A
 * scenario can therefore reproduce the run.
 */
#pragma once

#include <stdint.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/triggers.h"
#include "harness/random_faults/active_faults.h"
#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_generator.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/cluster_config.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* A large struct.  The members up to reached_fault_count are public. */
struct nemesis {
    /* The end of the faults and the end of the run.  Both are TIME_NEVER until known. */
    int64_t faults_end_us, end_us;
    bool has_permanent_faults; /* some faults are never repaired; false if the plan overflowed */
    /* Upper bound on the scheduled faults reached so far, including dropped ones. */
    int reached_fault_count;

    const struct fault_plan *plan; /* borrowed, like `options` and `state` */
    const struct plan_options *options;
    const struct state *state;
    struct cluster_config cluster; /* timers.vote_timeout_us holds the failover time */
    struct schedule_generator generator;
    struct rng rng;
    struct triggers triggers;
    struct active_faults active;

    struct schedule schedule;
    int schedules_begun;
    int max_schedules;
    int next_fault;    /* index of the next fault to inject */
    int steps_to_skip; /* matching steps to skip before the next fault */
    bool is_awaiting_trigger;
    bool has_extended_wait;
    int renewal_count;      /* lease renewals seen while awaiting the trigger */
    uint8_t actor;          /* the node whose step triggered the next fault, or NODE_NONE */
    int64_t quiet_until_us; /* end of the previous stage's quiet period */
    int64_t await_from_us;  /* earlier triggers are ignored */
    int64_t inject_us;      /* the next fault is injected by this time at the latest */
    int64_t poll_us;        /* when to check the triggers next, or TIME_NEVER */

    int64_t revive_us[NODES_MAX]; /* per node that crashed mid-response, or TIME_NEVER */
    int commands_left;
    bool has_wiped;
    bool has_slow_network; /* until the faults end */
};

/* Initializes the nemesis for a plan whose faults are yet to be generated.  `state` is the state of
 * the run, and need not be initialized yet. */
void nemesis_init(struct nemesis *self, const struct fault_plan *plan, const struct state *state);

/* Handles the next event, after it has been applied to the state. */
void nemesis_on_event(struct nemesis *self, const struct event *event);

/* Returns when nemesis_invoke() is due, or TIME_NEVER once the faults are over. */
int64_t nemesis_next_us(const struct nemesis *self);

/* Sets *out to the commands that are due now.  The nemesis stops before its commands and the final
 * repairs would exceed PLAN_COMMANDS_MAX. */
void nemesis_invoke(struct nemesis *self, int64_t now_us, struct command_batch *out);
