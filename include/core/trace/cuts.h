/* Which links are cut.  Each direction of a link is cut on its own.
 *
 * A link that is held counts as cut, but loses nothing: its messages wait until it is healed.
 *
 * All links of an unplugged node count as cut.  The two causes are independent: `plug` leaves a
 * partition in place, and `partition` plugs no node in.  Only `heal` without names ends both. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"

struct cuts {
    uint8_t nodes;
    struct node_set blocked[NODES_MAX]; /* [from]: the nodes it does not reach */
    struct node_set severed[NODES_MAX]; /* [from]: the same, if no node were unplugged */
    struct node_set held[NODES_MAX];    /* [from]: those of `severed` whose messages wait */
    struct node_set unplugged;
    uint32_t generation[NODES_MAX]
                       [NODES_MAX]; /* [from][to]: each cut adds 1 and loses what is in flight */
};

/* Begins with every link between so many nodes working. */
static inline void cuts_init(struct cuts *self, uint8_t nodes) {
    *self = (struct cuts){ .nodes = nodes };
}
/* Applies a command for which command_changes_cuts() holds; false for any other.  A link that
 * becomes held keeps its generation. */
bool cuts_apply(struct cuts *self, const struct command *command);
/* Are the same links severed and held, and the same nodes unplugged? */
bool cuts_equal(const struct cuts *self, const struct cuts *other);
/* Returns the cuts that would remain after `plug all`. */
struct cuts cuts_if_plugged(const struct cuts *self);
/* A node always reaches itself. */
static inline bool cuts_reach(const struct cuts *self, uint8_t from, uint8_t to) {
    return !set_has(self->blocked[from], to);
}
/* Do the messages on this link wait, rather than get lost? */
static inline bool cuts_is_held(const struct cuts *self, uint8_t from, uint8_t to) {
    return set_has(self->held[from], to);
}
/* The node and those that have a working link with it in both directions. */
struct node_set cuts_mutual(const struct cuts *self, uint8_t node);
/* The node and those of `among` that are connected to it by a path of such links. */
struct node_set cuts_group(const struct cuts *self, struct node_set among, uint8_t node);
/* Splits all nodes into such groups, that of node A first.  Returns their number. */
uint8_t cuts_sides(const struct cuts *self, struct node_set side[NODES_MAX]);
/* Is any link cut, in either direction? */
bool cuts_any(const struct cuts *self);
/* Is any link held? */
bool cuts_any_held(const struct cuts *self);
/* Returns the cuts that would remain if the held links were healed. */
struct cuts cuts_without_held(const struct cuts *self);
/* Do all links within each group work, and none between groups?  If not, the ring is
 * half-connected. */
bool cuts_are_clean(const struct cuts *self);
