/* Nodes, and sets of them.
 *
 * A node is a number from 0, shown as "A"; the lower number is the better candidate.  The number
 * says nothing about its place on the ring.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum {
    NODES_MIN = 2,
    NODES_MAX = 10,
    NODE_NONE = 0xff, /* "nobody", e.g. voted for none */
};

/* A set of nodes as a bitmask; bit i is node i.  A struct, so that a set and a
 * node cannot be swapped. */
struct node_set {
    uint16_t bits;
};
_Static_assert(NODES_MAX <= 16, "a node_set holds every node");

#define SET_EMPTY ((struct node_set){ 0 })

/* The set that holds only this node.  Requires node < NODES_MAX. */
static inline struct node_set set_of(uint8_t node) {
    return (struct node_set){ (uint16_t)(1u << node) };
}
/* The first `count` nodes: the whole ring. */
static inline struct node_set set_all(uint8_t count) {
    return (struct node_set){ (uint16_t)((1u << count) - 1u) };
}
/* Is the node in the set?  NODE_NONE is in no set, so it may be asked for. */
static inline bool set_has(struct node_set set, uint8_t node) {
    /* No branch: gcc 14 would copy the caller's code for node >= NODES_MAX, and then report the
     * array accesses in that unreachable copy. */
    const unsigned is_node = node < NODES_MAX;
    return (((unsigned)set.bits >> (node % 32)) & is_node) != 0;
}
/* NODE_NONE for the empty set. */
static inline uint8_t set_first(struct node_set set) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if ((set.bits >> i & 1u) != 0)
            return i;
    }
    return NODE_NONE;
}
/* Removes the first node and returns it.  Requires that the set is not empty. */
static inline uint8_t set_pop(struct node_set *set) {
    const uint8_t first = (uint8_t)__builtin_ctz(set->bits);
    set->bits &= (uint16_t)(set->bits - 1u);
    return first;
}
/* Returns a copy that has the node.  Requires node < NODES_MAX. */
static inline struct node_set set_with(struct node_set set, uint8_t node) {
    return (struct node_set){ (uint16_t)(set.bits | 1u << node) };
}
/* Returns a copy that lacks the node.  Requires node < NODES_MAX. */
static inline struct node_set set_without(struct node_set set, uint8_t node) {
    return (struct node_set){ (uint16_t)(set.bits & ~(1u << node)) };
}
/* The nodes that are in both sets. */
static inline struct node_set set_intersect(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits & b.bits) };
}
/* The nodes that are in either set. */
static inline struct node_set set_union(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits | b.bits) };
}
/* The nodes of `a` that are not in `b`. */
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

/* The node's name: 'A' for 0.  Requires node < NODES_MAX. */
static inline char node_letter(uint8_t node) {
    return (char)('A' + node);
}
