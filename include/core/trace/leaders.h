/* Support for multi-primary systems (the setting `leaders many`).
 *
 * In such a system, every node that accepts writes is a leader.  Primaries conflict only if they
 * cannot reach each other.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/cuts.h"
#include "core/trace/kinds.h"

/* With multiple primaries this alone is not a conflict; see state_leaders_conflict(). */
static inline bool leaders_are_several(struct node_set leaders) {
    return set_count(leaders) > 1;
}

/* A division of nodes into the sides of a partition.  first[i] is the lowest node on the side of
 * node i, or NODE_NONE if node i is not included. */
struct partition_sides {
    uint8_t first[NODES_MAX];
};

/* Divides the running primaries into sides.  Two share a side if a path of running nodes and
 * two-way links connects them.  Monitors and proxies do not count as part of a path. */
struct partition_sides leaders_split_into_sides(const struct cuts *cuts,
                                                const struct declared_kinds *kinds,
                                                struct node_set running, struct node_set primaries);
/* Returns the lowest node of each side that contains one of `nodes`. */
struct node_set leaders_one_per_side(const struct partition_sides *sides, struct node_set nodes);
