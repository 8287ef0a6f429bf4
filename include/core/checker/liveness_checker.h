/* Checks the recovery, first election and stability properties of the built-in election.
 *
 * A phase is the interval between two disturbances (a command, start, stop or membership change).
 */
#pragma once

#include <stdint.h>

#include "core/trace/event.h"

struct liveness_checker {
    bool is_enabled;              /* the quorum policy and the timers allow these checks */
    bool has_link_faults;         /* as of the last command */
    bool is_partial_partition;    /* the current phase has one-way or partial cuts */
    bool is_stability_suspended;  /* until the agreed leader renews its lease */
    uint8_t agreed_leader;        /* in the current phase, or NODE_NONE */
    uint8_t stable_leader;        /* the node that must remain leader, or NODE_NONE */
    int64_t recovery_deadline_us; /* TIME_NEVER if met or not checked */
    int64_t bound_us;             /* time allowed for recovery in this phase */
    int64_t recover_us;           /* the `recover` setting, or 0 */
    /* When recover_us is checked next; valid while recovery_deadline_us is set. */
    int64_t leader_due_us;
    int64_t first_election_deadline_us; /* TIME_NEVER once decided */
    int64_t max_delay_us;               /* longest delay ever injected */
    int64_t drained_us;                 /* time by which all delayed messages have arrived */
    int64_t idle_until_us;              /* no check is needed for time or messages before this */
    int64_t last_crash_us;              /* TIME_DISTANT_PAST if no node has stopped */
};

struct monitor;

/* Hooks called by the monitor (monitor.h).  They add violations to monitor->found. */

/* Initializes monitor->liveness.  Call the other two functions only if `is_enabled` is set. */
void liveness_checker_init(struct monitor *monitor);
/* Checks the deadlines up to monitor->found.t_us. */
void liveness_checker_handle_time(struct monitor *monitor);
/* Checks an event already applied to the state. */
void liveness_checker_handle_event(struct monitor *monitor, const struct event *event);
