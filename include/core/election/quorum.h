/* Quorum policies.  The terminology follows corosync's votequorum(5);
 * assets/manual/protocol.md lists the guarantees of each policy. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

#define QUORUM_POLICIES(X)                                                                         \
    X(ACTIVE, "active", "more than half of the nodes that have not been killed")                   \
    X(MAJORITY, "majority", "more than half of the configured nodes")                              \
    X(NONE, "none", "votes are not counted: the textbook ring")

enum quorum_policy {
#define X(symbol, name, help) QUORUM_##symbol,
    QUORUM_POLICIES(X)
#undef X
    QUORUM_COUNT
};

extern const struct quorum_policy_info {
    const char *name, *help;
} quorum_table[QUORUM_COUNT];

/* Returns true if `votes` is a majority: of `members` under QUORUM_ACTIVE, or of all `nodes` under
 * QUORUM_MAJORITY.  An empty membership has no quorum.  Always true under QUORUM_NONE. */
bool quorum_reached(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                    struct node_set votes);
/* Returns true if some subset of `running` is a quorum whose nodes all reach each other in both
 * directions.  Such a cluster must elect a leader.  blocked[i] holds the nodes that node i cannot
 * reach. */
bool quorum_is_connected(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                         struct node_set running, const struct node_set blocked[]);
/* Returns the number of votes in a quorum; 1 for QUORUM_NONE. */
uint8_t quorum_size(enum quorum_policy policy, uint8_t nodes, struct node_set members);
