/* Estimates the heartbeat interval and election timeout of programs from their messages. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Zero-initialized.  A time of 0 means unknown. */
struct observed_timers {
    int64_t heartbeat_us;        /* longest gap between two messages from a leader to one node */
    int64_t election_timeout_us; /* shortest time from losing the leader until a node acted */
    uint64_t last_id;            /* ID of the last message sent by any node */

    struct observed_node {
        /* The node's messages up to this ID were sent before it stopped leading. */
        uint64_t last_leader_id;
        /* Time of the last send to each node during the current leadership. */
        int64_t sent_us[NODES_MAX];
        /* Arrival time of the last message if a leader sent it, otherwise 0. */
        int64_t leader_contact_us;
        bool timer_fired; /* a timer has fired since the last message arrived */
    } node[NODES_MAX];
};

/* Handles an event already applied to the state.  Only the timers of `healthy` nodes are
 * measured. */
void observed_timers_handle_event(struct observed_timers *self, const struct state *state,
                                  struct node_set healthy, const struct event *event);

/* Returns true if, with this round-trip time, the reply to the next heartbeat is known to arrive
 * before any election timeout. */
bool observed_timers_tolerate_round_trip(const struct observed_timers *self, int64_t round_trip_us);
