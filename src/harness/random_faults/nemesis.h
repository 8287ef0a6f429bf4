/* Plays schedules (harness/random_faults/schedule.h) in virtual time: it watches the events of a
 * run, and says which commands to give when.
 *
 * It gives only ordinary commands, and none in the instant of the step at which it aims, but a
 * microsecond later.  So a scenario can say the same, and a failure shrinks like any other. */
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

/* Large.  The members up to `reached_faults` are for the caller. */
struct nemesis {
    int64_t faults_end_us, end_us; /* of the faults and of the run; TIME_NEVER until then */
    bool has_permanent_faults; /* they have ended with some that are to last; not if the plan got
                                  full */
    int reached_faults; /* so many faults of its schedules may have struck, with those that were
                           dropped */

    const struct fault_plan *plan; /* borrowed, like the options and the state */
    const struct plan_options *options;
    const struct state *state;
    struct elect_config elect; /* its vote_timeout_us is P */
    struct schedule_generator generator;
    struct rng rng;
    struct triggers triggers;
    struct active_faults active;

    struct schedule schedule;
    int schedules_begun;
    int schedule_count; /* of the whole run, at most */
    int next_fault;     /* its first fault that has not struck */
    int skips;          /* steps that are still to pass before that does */
    bool is_watching;   /* for its moment */
    bool has_extended_wait;
    int renewals;           /* that it has seen meanwhile */
    uint8_t actor;          /* whose step it has met, or NODE_NONE */
    int64_t quiet_until_us; /* until then the turn before it takes its course */
    int64_t watch_from_us;  /* no moment before this counts */
    int64_t inject_us;      /* when it strikes at the latest */
    int64_t poll_us;        /* the end of an instant with steps, or TIME_NEVER */

    int64_t revive_us[NODES_MAX]; /* of one that has died in an answer, or TIME_NEVER */
    int commands_left;
    bool has_wiped;
    bool is_slow; /* the network, until the faults end */
};

/* Begins the run of a plan whose faults are to be aimed.  `state` is that of the run, and need not
 * be set up yet. */
void nemesis_init(struct nemesis *self, const struct fault_plan *plan, const struct state *state);

/* Takes the next event, which the state includes. */
void nemesis_on_event(struct nemesis *self, const struct event *event);

/* Returns when nemesis_invoke() is due, or TIME_NEVER once the faults are over. */
int64_t nemesis_next_us(const struct nemesis *self);

/* Sets *out to the commands of this instant.  All commands of a run, and the cures of
 * plan_add_final_repairs() after them, fit into a plan. */
void nemesis_invoke(struct nemesis *self, int64_t now_us, struct command_batch *out);
