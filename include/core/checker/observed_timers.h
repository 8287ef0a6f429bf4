/* The heartbeat interval and the election timeout of programs, as far as a run has shown them. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* It begins all zero.  A time of 0 is not known. */
struct observed_timers {
    int64_t heartbeat_us; /* the longest time between two messages of a leader to one node */
    int64_t timeout_us;   /* the shortest silence of a lost leader after which a node has acted */
    uint64_t last_id;     /* of the last message of any node */

    struct observed_node {
        uint64_t last_leader_id;    /* messages up to this one were sent before it ceased to lead */
        int64_t sent_us[NODES_MAX]; /* when it last sent to each, if it has led ever since */
        int64_t leader_contact_us;  /* when it got its last message, if that was a leader's */
        bool timer_fired;           /* its timer has fired since that message */
    } node[NODES_MAX];
};

/* Takes an event that the state includes.  Only `healthy` nodes keep to their timers. */
void observed_timers_event(struct observed_timers *self, const struct state *state,
                           struct node_set healthy, const struct event *event);

/* Is it known that the next heartbeat is answered before any election timeout, if a round trip
 * takes so long? */
bool observed_timers_tolerate(const struct observed_timers *self, int64_t round_trip_us);
