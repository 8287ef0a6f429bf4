/* Checks the channel and downtime limit properties, which apply to every subject (system under
 * test). */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"

enum { IN_FLIGHT_MAX = 8192 }; /* exceeds the capacity of all pipes and inboxes of ten nodes */

struct channel_checker {
    uint64_t last_id;                              /* IDs increase in send order */
    uint64_t last_delivered[NODES_MAX][NODES_MAX]; /* [from][to], excluding reordered messages */
    uint32_t in_flight_count, ended_count;
    struct in_flight_message {
        uint64_t id;
        uint32_t generation; /* the link's cut count (cuts.generation) at send time */
        uint8_t from, to;
        bool reordered;
        bool ended;             /* delivered or lost, but not yet compacted away */
    } in_flight[IN_FLIGHT_MAX]; /* [0, in_flight_count + ended_count), sorted by id */
};

struct monitor;

/* Hooks called by the monitor (monitor.h).  They add violations to monitor->found. */

/* Checks an event before it is applied to the state. */
void common_checker_before_event(struct monitor *monitor, const struct event *event);
/* Checks the deadlines up to now_us.  Outages count only once the cluster has started. */
void common_checker_handle_time(struct monitor *monitor, int64_t now_us);
/* If an outage that began by planned_end_us may still exceed `max-downtime`, returns its deadline.
 * The run must continue until then.  Otherwise returns TIME_DISTANT_PAST. */
int64_t common_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
