/* Chooses the default target nodes of the fault and repair keys. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

struct dashboard;

/* Returns the node that the `r` key revives: the selected node if it is down or shutting down, and
 * otherwise the node that went down last.  Returns NODE_NONE if no node is down. */
uint8_t targets_revive(const struct dashboard *d);
/* Returns the minority side of the partition that the `p` key suggests.  It starts with the leader,
 * or with the selected node if there is no leader.  Successors on the ring are added while the
 * other side keeps a quorum. */
struct node_set targets_minority(const struct dashboard *d);
/* Returns the leader that the `K` and `p` keys target, or NODE_NONE. */
uint8_t targets_leader(const struct dashboard *d);
