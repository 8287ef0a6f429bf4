/* How many nodes may lead at once. */
#pragma once

#include <stdbool.h>

#include "base/node.h"

/* Are these more leaders than a cluster may have at one time?  Every subject allows one.  Whatever
 * counts, tells or draws a split brain asks here. */
static inline bool leaders_conflict(struct node_set leaders) {
    return set_count(leaders) > 1;
}
