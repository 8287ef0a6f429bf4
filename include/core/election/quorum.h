/* When is a set of votes enough?
 *
 * Vocabulary: corosync votequorum(5).  What each policy guarantees: README.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"

#define QUORUM_POLICIES(X)                                                                         \
    X(ACTIVE, "active", "more than half of the nodes that have not been killed")                   \
    X(MAJORITY, "majority", "more than half of the configured nodes")                              \
    X(NONE, "none", "nobody counts votes: the textbook ring")

enum quorum_policy {
#define X(symbol, name, help) QUORUM_##symbol,
    QUORUM_POLICIES(X)
#undef X
    QUORUM_COUNT
};

extern const struct quorum_policy_info { const char *name, *help; } quorum_table[QUORUM_COUNT];

/* Are `votes` more than half of the nodes that count?  `nodes` is how many are configured, and
 * `members` is the membership.  QUORUM_ACTIVE reads only the latter, and an empty one has no
 * quorum.  With QUORUM_NONE any votes will do. */
bool quorum_reached(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                    struct node_set votes);
/* Do some of `running` make a quorum and all reach each other, both ways?  blocked[from]: whom
 * that node does not reach.  Other cuts do not matter: such a ring must elect a leader (L1). */
bool quorum_is_connected(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                         struct node_set running, const struct node_set blocked[]);
/* How many votes a quorum takes: for "2 of 3 needed". 1 for QUORUM_NONE. */
uint8_t quorum_size(enum quorum_policy policy, uint8_t nodes, struct node_set members);
