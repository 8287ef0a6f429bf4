#include "election.h"

static const struct {
    const char *name, *help;
} rows[] = {
#define X(symbol, name, help) [QUORUM_##symbol] = { name, help },
    QUORUM_POLICIES(X)
#undef X
};

const char *quorum_name(enum quorum_policy policy) {
    REQUIRE(policy < QUORUM_COUNT);
    return rows[policy].name;
}

const char *quorum_help(enum quorum_policy policy) {
    REQUIRE(policy < QUORUM_COUNT);
    return rows[policy].help;
}

static struct node_set voters(enum quorum_policy policy, uint8_t nodes, struct node_set members) {
    return policy == QUORUM_ACTIVE ? members : set_all(nodes);
}

bool quorum_holds(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                  struct node_set signatures) {
    if (policy == QUORUM_NONE) return true;
    const struct node_set entitled = voters(policy, nodes, members);
    return 2 * set_count(set_and(signatures, entitled)) > set_count(entitled);
}

struct ring_view {
    enum quorum_policy policy;
    uint8_t nodes;
    struct node_set members;
    const struct node_set *blocked;
};

/* Those of `others` that reach the node and are reached by it. */
static struct node_set mutual(const struct ring_view *ring, uint8_t node, struct node_set others) {
    struct node_set set = set_minus(others, ring->blocked[node]);
    for (uint8_t other = 0; other < ring->nodes; other++) {
        if (set_has(ring->blocked[other], node)) set = set_without(set, other);
    }
    return set;
}

/* `chosen` all reach each other, and each of `others` all of them: do some of these make a
 * quorum of it?  With or without the first one; a ring without cuts answers at once. */
static bool can_become_quorum(const struct ring_view *ring, struct node_set chosen,
                              struct node_set others) {
    if (!quorum_holds(ring->policy, ring->nodes, ring->members, set_or(chosen, others))) {
        return false;
    }
    if (set_is_empty(others)) return true;
    uint8_t first = 0;
    while (!set_has(others, first)) first++;
    const struct node_set rest = set_without(others, first);
    return can_become_quorum(ring, set_with(chosen, first), mutual(ring, first, rest)) ||
           can_become_quorum(ring, chosen, rest);
}

bool quorum_is_connected(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                         struct node_set awake, const struct node_set blocked[]) {
    const struct ring_view ring = {
        .policy = policy, .nodes = nodes, .members = members, .blocked = blocked
    };
    return !set_is_empty(awake) && can_become_quorum(&ring, SET_EMPTY, awake);
}

uint8_t quorum_size(enum quorum_policy policy, uint8_t nodes, struct node_set members) {
    if (policy == QUORUM_NONE) return 1;
    return (uint8_t)(set_count(voters(policy, nodes, members)) / 2 + 1);
}
