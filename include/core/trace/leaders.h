/* How many nodes may lead at once.
 *
 * Usually it is one.  In a multi-primary system (the setting `leaders many`), each node that takes
 * writes leads.  Those that reach each other then share one leadership, and only primaries that are
 * apart are rivals. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/cuts.h"
#include "core/trace/kinds.h"

/* Where many may lead, that is not yet a conflict: see state_leaders_conflict(). */
static inline bool leaders_are_several(struct node_set leaders) {
    return set_count(leaders) > 1;
}

/* The sides into which faults have divided some nodes: for each node the first that is on its side,
 * or NODE_NONE if it is not one of them. */
struct sides {
    uint8_t first[NODES_MAX];
};

/* Divides the awake primaries.  Two are on one side if there is a path of awake nodes between them,
 * whose links work both ways.  No path leads through a monitor or a proxy. */
struct sides leaders_sides(const struct cuts *cuts, const struct kinds *kinds,
                           struct node_set running, struct node_set primaries);
/* Returns the first node of each side that has one of these nodes. */
struct node_set leaders_of_sides(const struct sides *sides, struct node_set nodes);
