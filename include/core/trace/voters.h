/* Tracks which nodes vote and which can lead.
 *
 * There are three sources.  The setting `voters` is the initial list.  A node may report the list
 * that it uses, its view.  If there is no list, the roles decide: a `learner` has no vote.  By
 * default every node votes and can lead.
 *
 * Views differ during a change, and a buggy program may have a view that no other node shares.  A
 * view therefore replaces the effective list only once it is agreed on; see voters_try_adopt().
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/kinds.h"

#define ROLE_NAME_STORE_LEADER "store-leader" /* the leader of a lock store with several nodes */

/* A node's part in elections, derived from its role name (assets/manual/nodes.md). */
enum voter_status {
    VOTER_STATUS_FULL,      /* votes and can lead */
    VOTER_STATUS_WITNESS,   /* votes, but never leads */
    VOTER_STATUS_STORE,     /* a lock store node: never leads; only such nodes vote */
    VOTER_STATUS_NON_VOTER, /* neither votes nor leads: a learner, monitor or removed member */
    VOTER_STATUS_COUNT
};

/* Returns a node's status after it reports `role`.  A starting or unresponsive node keeps the
 * status `before`. */
enum voter_status voter_status_from_role(enum voter_status before, const char *role);

/* The voters as one node sees them.  An empty `voters` means no view. */
struct voter_view {
    struct node_set voters;
    struct node_set next; /* the second list of a joint consensus, or empty */
};

static inline bool voter_view_equal(struct voter_view a, struct voter_view b) {
    return set_equal(a.voters, b.voters) && set_equal(a.next, b.next);
}

/* Can be copied by assignment.  A node's reports remain valid while it is down. */
struct voters {
    uint8_t node_count;
    struct node_set initial;   /* the setting `voters`, or empty */
    struct node_set effective; /* the effective list; if empty, the roles decide */
    struct node_set outdated;  /* the nodes whose view has been superseded */
    struct voter_view view[NODES_MAX];
    struct declared_kinds kinds;
    struct node_set by_status[VOTER_STATUS_COUNT]; /* each node is in exactly one */
};

/* Initializes the voters.  `initial` is the setting `voters`, or empty. */
void voters_init(struct voters *self, uint8_t nodes, struct node_set initial);
/* Sets the nodes' kinds; call it before any role is set.  A kind counts as the role of the same
 * name, and a proxy has no vote.  No later role makes a non-member electable. */
void voters_set_kinds(struct voters *self, const struct declared_kinds *kinds);
/* Records a reported role.  This and the next two functions require node < node_count. */
void voters_set_role(struct voters *self, uint8_t node, const char *role);
/* Records a node's view.  While the cluster is forming, before its first leader, the effective list
 * is the setting or else the most common view. */
void voters_set_view(struct voters *self, uint8_t node, struct voter_view view, bool is_forming);
/* Makes the node's view the effective list if two conditions hold: the nodes that share the view
 * are a majority of it, and the other voters are not a majority of the current list.  If the node
 * leads, its `supporters` that report no view are assumed to share it. */
void voters_try_adopt(struct voters *self, uint8_t node, struct node_set supporters);

/* Returns true if a list or a role determines the voters.  Otherwise all nodes vote and can
 * lead. */
bool voters_are_specified(const struct voters *self);
/* Returns the nodes whose votes count; never empty. */
struct node_set voters_current(const struct voters *self);
/* Returns the voters that can lead.  If only witnesses or lock store nodes vote, returns the other
 * nodes, among which they choose. */
struct node_set voters_electable(const struct voters *self);
/* Returns the nodes whose view has not been adopted yet. */
struct node_set voters_with_pending_view(const struct voters *self);
/* Returns the list against which `node` counts `votes`: its view, or else the current voters.  In a
 * joint consensus, returns the new list if `votes` is a majority of the old one. */
struct node_set voters_counted_by(const struct voters *self, uint8_t node, struct node_set votes);
/* Returns true if `votes` is a majority according to voters_counted_by(). */
bool voters_is_majority(const struct voters *self, uint8_t node, struct node_set votes);
/* Returns true if some subset of `running` must be able to elect a leader: it is fully connected,
 * includes an electable node, and is a majority of the voters and of each pending view in it.
 * blocked[i] holds the nodes that node i cannot reach. */
bool voters_can_elect(const struct voters *self, struct node_set running,
                      const struct node_set blocked[]);
