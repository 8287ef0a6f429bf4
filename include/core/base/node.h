/* Node IDs and node sets.
 *
 * A node ID is a 0-based number, displayed as a letter from "A".  A lower ID has higher priority in
 * elections.  The ID is unrelated to the node's position on the ring.
 */
#pragma once

#include <stdint.h>

enum {
    NODES_MIN = 2,
    NODES_MAX = 10,
    NODE_NONE = 0xff, /* no node, e.g. no vote cast */
};

/* A set of nodes; bit i is node i.  Wrapped in a struct so that a set cannot be passed as a node
 * ID. */
struct node_set {
    uint16_t bits;
};
static_assert(NODES_MAX <= 16, "a node_set holds every node");

#define SET_EMPTY ((struct node_set){})

/* Returns the set containing only `node`.  Requires node < NODES_MAX. */
static inline struct node_set set_of(uint8_t node) {
    return (struct node_set){ (uint16_t)(1u << node) };
}
/* Returns the set of nodes 0 to count - 1. */
static inline struct node_set set_all(uint8_t count) {
    return (struct node_set){ (uint16_t)((1u << count) - 1u) };
}
/* Returns true if `node` is in the set.  Accepts NODE_NONE, which is in no set. */
static inline bool set_has(struct node_set set, uint8_t node) {
    /* Branch-free: otherwise GCC 16 duplicates the caller's code for node >= NODES_MAX and warns
     * about array accesses in that unreachable copy. */
    const unsigned is_node = node < NODES_MAX;
    return (((unsigned)set.bits >> (node % 32)) & is_node) != 0;
}
/* Returns the lowest node in the set, or NODE_NONE if it is empty. */
static inline uint8_t set_first(struct node_set set) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if ((set.bits >> i & 1u) != 0)
            return i;
    }
    return NODE_NONE;
}
/* Removes and returns the lowest node.  The set must not be empty. */
static inline uint8_t set_pop(struct node_set *set) {
    const uint8_t first = (uint8_t)__builtin_ctz(set->bits);
    set->bits &= (uint16_t)(set->bits - 1u);
    return first;
}
/* Requires node < NODES_MAX. */
static inline struct node_set set_with(struct node_set set, uint8_t node) {
    return (struct node_set){ (uint16_t)(set.bits | 1u << node) };
}
/* Requires node < NODES_MAX. */
static inline struct node_set set_without(struct node_set set, uint8_t node) {
    return (struct node_set){ (uint16_t)(set.bits & ~(1u << node)) };
}
static inline struct node_set set_intersect(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits & b.bits) };
}
static inline struct node_set set_union(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits | b.bits) };
}
static inline struct node_set set_minus(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits & ~b.bits) };
}
static inline bool set_is_empty(struct node_set set) {
    return set.bits == 0;
}
static inline bool set_equal(struct node_set a, struct node_set b) {
    return a.bits == b.bits;
}
static inline uint8_t set_count(struct node_set set) {
    return (uint8_t)__builtin_popcount(set.bits);
}

/* Returns 'A' for node 0, and so on.  Requires node < NODES_MAX. */
static inline char node_letter(uint8_t node) {
    return (char)('A' + node);
}
