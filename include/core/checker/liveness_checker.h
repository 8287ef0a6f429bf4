/* The judge of L1 (recovery), L2 (start) and L3 (stability) for the built-in election. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/event.h"

struct liveness_checker {
    bool is_enabled;             /* policy and timers allow it */
    bool has_link_faults;        /* the last command left a fault on some link */
    bool is_partial_partition;   /* in this phase */
    bool is_stability_suspended; /* L3 (stability) waits until the agreed leader renews */
    uint8_t agreed_leader;       /* the leader agreed on in this phase, or NODE_NONE */
    uint8_t stable_leader;       /* the leader that must keep leading, or NODE_NONE */
    int64_t deadline_us;         /* of L1 (recovery); TIME_NEVER: not judged, or met */
    int64_t bound_us;            /* the time allowed up to deadline_us */
    int64_t recover_us;          /* the user's limit for L1 (recovery); 0: none */
    int64_t leader_due_us;       /* when that is next checked, while there is a deadline_us */
    int64_t start_deadline_us;   /* of L2 (start); TIME_NEVER: over */
    int64_t max_delay_us;        /* the longest extra delay ever set */
    int64_t drained_us;          /* by then all delayed messages have arrived */
    int64_t idle_until_us;       /* before then, neither time nor a message changes anything here */
    int64_t crash_us;            /* the last stop, or TIME_PAST */
};

struct monitor;

/* The monitor calls the following.  They add the violations that they find to monitor->found. */

/* Sets up monitor->liveness from monitor->header.  Call the other two only if it is `is_enabled`.
 */
void liveness_checker_init(struct monitor *monitor);
/* Checks the deadlines up to found.t_us, against the state as it has been since the last event. */
void liveness_checker_time(struct monitor *monitor);
/* Judges an event that the state already includes. */
void liveness_checker_event(struct monitor *monitor, const struct event *event);
