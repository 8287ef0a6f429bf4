/* The nodes that a key is meant for, where the user has not named them. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

struct dashboard;

/* Returns the node that `r` revives at the moment shown: the selected one if it is down, or else
 * the one that went down last.  A node that is shutting down counts as down.  NODE_NONE: all are
 * up. */
uint8_t targets_revive(const struct dashboard *d);
/* Returns the smaller side of the partition that `p` suggests: the leader, or without one the
 * selected node, and as many of its successors as leave the others able to elect a leader. */
struct node_set targets_minority(const struct dashboard *d);
/* Returns the leader that K and p aim at, or NODE_NONE. */
uint8_t targets_leader(const struct dashboard *d);
