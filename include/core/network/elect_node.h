/* The built-in election as a kind of node, with its membership and its leader's writes. */
#pragma once

#include <stdint.h>

#include "core/network/node_kind.h"

struct network;

/* The kind of node that network_init() chooses. */
extern const struct node_kind elect_node_kind;

/* Lets the node write to the shared resource if it leads and a write is due.  A call that is too
 * early does no harm.  Requires network_is_running().  If a pause was ordered for the middle of a
 * write, the node freezes between testing its lease and sending: the case that fencing is for. */
void network_leader_write(struct network *self, uint8_t node);
/* When to call network_leader_write() next, in cluster time, or TIME_NEVER.  It may be in the past.
 */
int64_t network_next_leader_write_us(const struct network *self, uint8_t node);
/* The oldest write in flight reaches the resource.  This is due at network_next_write_us(). */
void network_deliver_write(struct network *self);
/* Makes the changes of the membership that are due; the next is due at membership_next_change_us().
 */
void network_update_membership(struct network *self);
