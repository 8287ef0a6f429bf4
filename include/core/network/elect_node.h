/* The struct node_kind that runs the built-in election, including membership and the leader's
 * writes to the shared resource (election/leader_write.h). */
#pragma once

#include <stdint.h>

#include "core/network/node_kind.h"

struct network;

/* The default node kind of network_init(). */
extern const struct node_kind elect_node_kind;

/* Writes to the shared resource if the node leads and a write is due.  An early call is harmless.
 * Requires network_is_running().  After `pause before-write`, the node pauses between checking its
 * lease and sending, which is the case that fencing protects against. */
void network_run_leader_write(struct network *self, uint8_t node);
/* Returns the cluster time at which to next call network_run_leader_write(), possibly in the past,
 * or TIME_NEVER. */
int64_t network_next_leader_write_us(const struct network *self, uint8_t node);
/* Delivers the oldest write in flight to the resource.  Call it at network_next_write_us(). */
void network_deliver_write(struct network *self);
/* Applies the membership changes that are due.  Call it again at membership_next_change_us(). */
void network_update_membership(struct network *self);
