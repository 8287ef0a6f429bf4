/* The built-in election as a kind of node, with its membership and its leader's writes. */
#pragma once

#include <stdint.h>

#include "core/network/node_kind.h"

struct ring;

/* The kind of node that ring_init() chooses. */
extern const struct node_kind elect_nodes;

/* Lets the node write to the shared resource if it leads and a write is due.  A call that is too
 * early does no harm.  Requires ring_runs().  If a pause was ordered for the middle of a write, the
 * node freezes between testing its lease and sending: the case that fencing is for. */
void ring_leader_write(struct ring *self, uint8_t node);
/* When to call ring_leader_write() next, in cluster time, or TIME_NEVER.  It may be in the past. */
int64_t ring_next_leader_write_us(const struct ring *self, uint8_t node);
/* The oldest write in flight reaches the resource.  This is due at ring_next_write_us(). */
void ring_write_arrives(struct ring *self);
/* Makes the changes of the membership that are due; the next is due at active_next_us(). */
void ring_update_membership(struct ring *self);
