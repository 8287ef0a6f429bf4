/* Checks the recovery, first election and stability properties of the built-in election. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/event.h"

struct liveness_checker {
    bool is_enabled;                    /* the quorum policy and the timers allow these checks */
    bool has_link_faults;               /* after the last command */
    bool is_partial_partition;          /* the current phase has one-way or partial cuts */
    bool is_stability_suspended;        /* until the agreed leader renews its lease */
    uint8_t agreed_leader;              /* in the current phase, or NODE_NONE */
    uint8_t stable_leader;              /* must remain the leader; or NODE_NONE */
    int64_t recovery_deadline_us;       /* for recovery; TIME_NEVER if met or not checked */
    int64_t bound_us;                   /* the time allowed up to deadline_us */
    int64_t recover_us;                 /* the user's recovery limit, or 0 */
    int64_t leader_due_us;              /* next check of recover_us, while deadline_us is set */
    int64_t first_election_deadline_us; /* for the first election; TIME_NEVER when decided */
    int64_t max_delay_us;               /* longest delay ever injected */
    int64_t drained_us;                 /* by then all delayed messages have arrived */
    int64_t idle_until_us;              /* until then, time and messages need no checks */
    int64_t last_crash_us;              /* the last stop, or TIME_DISTANT_PAST */
};

struct monitor;

/* Monitor hooks.  They add violations to monitor->found. */

/* Initializes monitor->liveness.  Call the other two functions only if `is_enabled` is set. */
void liveness_checker_init(struct monitor *monitor);
/* Checks the deadlines up to monitor->found.t_us. */
void liveness_checker_handle_time(struct monitor *monitor);
/* Checks an event already applied to the state. */
void liveness_checker_handle_event(struct monitor *monitor, const struct event *event);
