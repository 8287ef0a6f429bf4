/* trace/sides.h - what a cut does to two clients, one on each side.
 *
 * An election has no data, so these clients are not part of the run: what they would be told is
 * derived from its events, by one rule.  When the ring is cut, each sends one write; a leader on
 * its side confirms it as soon as it can commit there (one with a lease: when that side's votes
 * renew it); if both were confirmed, the leader that is left after healing keeps the write of its
 * own side, and the other is gone.
 *
 * The shared resource of election/duty.h is something else: it sees only what leaders write to it.
 * Real systems have real clients (trace/writes.h).  Pure; plain data, all zero before the first
 * cut.
 */
#ifndef TRACE_SIDES_H
#define TRACE_SIDES_H

#include "trace/state.h"

enum { SIDE_CLIENTS = 2 }; /* of more sides the first two have one */

enum side_write {
    SIDE_UNCONFIRMED,
    SIDE_CONFIRMED,
    SIDE_KEPT, /* confirmed, and the ring is whole again under one leader */
    SIDE_GONE, /* confirmed, and that leader does not have it */
};

struct side_clients {
    bool cut; /* it still is */
    struct side_client {
        struct node_set side; /* of the last cut; empty: there was none */
        enum side_write write;
        uint8_t leader; /* who confirmed it */
    } client[SIDE_CLIENTS];
};

/* The next event, before it is folded into the state.  Total. */
void side_clients_event(struct side_clients *self, const struct state *before,
                        const struct event *event);

#endif
