/* Determines which primaries of a multi-primary system are partitioned from each other. */
#include "core/trace/leaders.h"

#include "core/base/node.h"
#include "core/trace/cuts.h"
#include "core/trace/kinds.h"

struct partition_sides leaders_split_into_sides(const struct cuts *cuts,
                                                const struct declared_kinds *kinds,
                                                struct node_set running,
                                                struct node_set primaries) {
    const struct node_set acting = set_intersect(primaries, running);
    const struct node_set relays =
        set_minus(running, set_union(kinds->declared[KIND_MONITOR], kinds->declared[KIND_PROXY]));
    struct partition_sides sides;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        sides.first[node] = set_has(acting, node)
                                ? set_first(set_intersect(acting, cuts_group(cuts, relays, node)))
                                : NODE_NONE;
    }

    return sides;
}

struct node_set leaders_one_per_side(const struct partition_sides *sides, struct node_set nodes) {
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(nodes, node) && sides->first[node] != NODE_NONE)
            found = set_with(found, sides->first[node]);
    }

    return found;
}
