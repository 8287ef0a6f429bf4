/* Chooses the default target nodes of the fault and repair keys. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

struct dashboard;

/* Returns the node that `r` revives: the selected node if it is down or shutting down, else the one
 * that went down last, else NODE_NONE. */
uint8_t targets_revive(const struct dashboard *d);
/* Returns the minority side of the partition that `p` suggests: the leader (or the selected node if
 * there is none) and as many successors as leave the rest a quorum. */
struct node_set targets_minority(const struct dashboard *d);
/* Returns the leader that K and p target, or NODE_NONE. */
uint8_t targets_leader(const struct dashboard *d);
