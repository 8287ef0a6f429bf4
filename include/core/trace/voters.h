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
/* Sets the nodes' declared kinds; call it before any role is set.  A node of the kind `witness`
 * starts as if it had reported the role `witness`, and so on; a proxy has no vote.  Such a node
 * stays unable to lead even if it later reports `follower`. */
void voters_set_kinds(struct voters *self, const struct declared_kinds *kinds);
/* Records a reported role.  This and the next two functions require node < node_count. */
void voters_set_role(struct voters *self, uint8_t node, const char *role);
/* Records a node's view.  Set is_forming until the cluster has had its first leader.  Until then
 * the effective list is the setting `voters`, or without it the view that most nodes report. */
void voters_set_view(struct voters *self, uint8_t node, struct voter_view view, bool is_forming);
/* Makes the node's view the effective list, once the nodes that share the view can elect a leader
 * under it and the rest cannot under the current list.  With the voters A B C D E, the view "A B C"
 * is adopted when A, B and C report it.  The view "A B" of A and B is not, because C, D and E are
 * still a majority.  If the node leads, its `supporters` that report no view count as sharing
 * it. */
void voters_try_adopt(struct voters *self, uint8_t node, struct node_set supporters);

/* Returns true if a list or a role determines the voters.  Otherwise all nodes vote and can
 * lead. */
bool voters_are_specified(const struct voters *self);
/* Returns the nodes whose votes count; never empty. */
struct node_set voters_current(const struct voters *self);
/* Returns the nodes that can lead.  Usually these are the voters without the witnesses.  If no
 * voter can lead, they are the nodes that the voters choose from, such as the instances of a
 * service whose lock store votes. */
struct node_set voters_electable(const struct voters *self);
/* Returns the nodes whose view has not been adopted yet. */
struct node_set voters_with_pending_view(const struct voters *self);
/* Returns the list of which `votes` must be a majority for `node`: its view, or the current voters
 * if it has none.  A joint consensus needs majorities of two lists, so the result is the old list
 * until `votes` is a majority of that, and then the new one.  In a change from A B C to C D E, the
 * votes of D and E give A B C, and those of A and B give C D E; neither is enough. */
struct node_set voters_counted_by(const struct voters *self, uint8_t node, struct node_set votes);
/* Returns true if `votes` is a majority according to voters_counted_by(). */
bool voters_is_majority(const struct voters *self, uint8_t node, struct node_set votes);
/* Returns true if the cluster must be able to elect a leader.  That takes a group of `running`
 * nodes that all reach each other, are a majority of the voters, and include a node that can lead.
 * If one of them has a pending view, the group must be a majority of that too.  With the voters A
 * B C, the group A B is enough, but not while B has the pending view B C D.  blocked[i] holds the
 * nodes that node i cannot reach. */
bool voters_can_elect(const struct voters *self, struct node_set running,
                      const struct node_set blocked[]);
