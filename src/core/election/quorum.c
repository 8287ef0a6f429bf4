/* Quorum arithmetic and the search for a fully connected quorum. */
#include "core/election/quorum.h"

#include "core/base/node.h"

#define X(symbol, name, help) { name, help },
const struct quorum_policy_info quorum_table[QUORUM_COUNT] = { QUORUM_POLICIES(X) };
#undef X

/* Returns the nodes whose votes count under this policy. */
static struct node_set voters(enum quorum_policy policy, uint8_t nodes, struct node_set members) {
    return policy == QUORUM_ACTIVE ? members : set_all(nodes);
}

static bool is_majority_of(struct node_set eligible, struct node_set votes) {
    return 2 * set_count(set_intersect(votes, eligible)) > set_count(eligible);
}

bool quorum_reached(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                    struct node_set votes) {
    if (policy == QUORUM_NONE)
        return true;

    return is_majority_of(voters(policy, nodes, members), votes);
}

/* Searches recursively for a fully connected majority of `eligible`.  The `chosen` nodes are fully
 * connected, and each of `others` is connected to all of them. */
static bool can_become_quorum(struct node_set eligible, const struct node_set blocked[],
                              struct node_set chosen, struct node_set others) {
    if (!is_majority_of(eligible, set_union(chosen, others)))
        return false;
    if (set_is_empty(others))
        return true;

    const uint8_t first = set_first(others);
    const struct node_set rest = set_without(others, first);
    /* Keep the remaining nodes that are connected to `first` in both directions. */
    struct node_set mutual = set_minus(rest, blocked[first]);

    for (uint8_t other = 0; other < NODES_MAX; other++) {
        if (set_has(mutual, other) && set_has(blocked[other], first))
            mutual = set_without(mutual, other);
    }

    return can_become_quorum(eligible, blocked, set_with(chosen, first), mutual) ||
           can_become_quorum(eligible, blocked, chosen, rest);
}

bool quorum_is_connected(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                         struct node_set running, const struct node_set blocked[]) {
    if (policy == QUORUM_NONE)
        return !set_is_empty(running);
    return can_become_quorum(voters(policy, nodes, members), blocked, SET_EMPTY, running);
}

uint8_t quorum_size(enum quorum_policy policy, uint8_t nodes, struct node_set members) {
    if (policy == QUORUM_NONE)
        return 1;
    return (uint8_t)(set_count(voters(policy, nodes, members)) / 2 + 1);
}
