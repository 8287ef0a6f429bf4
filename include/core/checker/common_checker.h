/* The judge of the properties that are the same for every kind of node. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"

enum { IN_FLIGHT_MAX = 8192 }; /* more than all pipes and inboxes of ten nodes hold */

struct channel_checker {
    uint64_t last_id;                              /* ids rise in the order of sending */
    uint64_t last_delivered[NODES_MAX][NODES_MAX]; /* [from][to], without reordered messages */
    uint32_t in_flight_count, ended_count;
    struct in_flight_message {
        uint64_t id;
        uint32_t generation; /* of its link when it was sent */
        uint8_t from, to;
        bool reordered;
        bool ended;             /* the slot is not freed yet */
    } in_flight[IN_FLIGHT_MAX]; /* [0, in_flight_count + ended_count), sorted by id */
};

struct monitor;

/* The monitor calls the following.  They add the violations that they find to monitor->found. */

/* Judges an event against the state as it was before the event. */
void common_checker_before(struct monitor *monitor, const struct event *event);
/* Checks the deadlines up to now_us, against the state as it has been since the last event.
 * Outages count once the cluster has started. */
void common_checker_time(struct monitor *monitor, int64_t now_us);
/* Returns until when the run must go on to decide an outage that had begun by planned_end_us;
 * TIME_PAST if it need not go on. */
int64_t common_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
