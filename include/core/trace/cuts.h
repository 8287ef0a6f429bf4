/* The set of cut links.  Each direction of a link is cut separately.
 *
 * A held link counts as cut, but queues its messages until it is healed.
 *
 * All links of an unplugged node count as cut.  Unplugging and partitions are independent: `plug`
 * does not heal a partition, and `partition` does not plug a node in.  Only `heal` without
 * arguments ends both.  A cluster of one node has no links, so `isolate` unplugs that node.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"

struct cuts {
    uint8_t node_count;
    struct node_set blocked[NODES_MAX]; /* [from]: unreachable nodes */
    struct node_set severed[NODES_MAX]; /* [from]: like `blocked`, but ignoring `unplugged` */
    struct node_set held[NODES_MAX];    /* [from]: the subset of `severed` that is held */
    struct node_set unplugged;
    uint32_t generation[NODES_MAX][NODES_MAX]; /* [from][to]: incremented by each cut */
};

static inline void cuts_init(struct cuts *self, uint8_t nodes) {
    *self = (struct cuts){ .node_count = nodes };
}
/* Applies a command to the cuts.  Returns false, and changes nothing, unless
 * command_changes_cuts().  Holding a link does not change its generation. */
bool cuts_apply(struct cuts *self, const struct command *command);
/* Compares the severed links, held links and unplugged nodes. */
bool cuts_equal(const struct cuts *self, const struct cuts *other);
/* Returns the cuts that would remain after `plug all`. */
struct cuts cuts_if_plugged(const struct cuts *self);
/* Returns true if the link works.  A node always reaches itself. */
static inline bool cuts_can_reach(const struct cuts *self, uint8_t from, uint8_t to) {
    return !set_has(self->blocked[from], to);
}
static inline bool cuts_is_held(const struct cuts *self, uint8_t from, uint8_t to) {
    return set_has(self->held[from], to);
}
/* Returns `node` and the nodes that have a working two-way link with it. */
struct node_set cuts_two_way_peers(const struct cuts *self, uint8_t node);
/* Returns `node` and the nodes of `among` that are connected to it by a path of two-way links. */
struct node_set cuts_group(const struct cuts *self, struct node_set among, uint8_t node);
/* Splits all nodes into connected groups, starting with that of node A.  Returns the number of
 * groups. */
uint8_t cuts_split_into_groups(const struct cuts *self, struct node_set groups[NODES_MAX]);
/* Returns true if any link is cut, in either direction. */
bool cuts_any(const struct cuts *self);
bool cuts_any_held(const struct cuts *self);
/* Returns the cuts that would remain if the held links were healed. */
struct cuts cuts_without_held(const struct cuts *self);
/* Returns true if all links within each group work and none between groups does, that is, if there
 * is no partial or one-way partition. */
bool cuts_are_clean(const struct cuts *self);
