/* Who votes and who can lead, where the nodes say so.
 *
 * There are three sources.  The setting `voters` is the list with which a run begins.  A node may
 * report the list that it goes by, its view.  Where there is no list at all, the nodes' roles
 * decide: a `learner` has no vote.  Without any of these, every node votes and can lead.
 *
 * Views differ during a change, and a wrong program may have one that nobody shares.  So a view
 * takes the place of the list that counts only when it has been agreed on: see voters_try_adopt().
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/kinds.h"

#define ROLE_NAME_STORE_LEADER "store-leader" /* of a store that has several nodes */

/* What a node's word for its role says about its part in elections.  The words are those of the
 * node protocol (assets/manual/nodes.md). */
enum voter_status {
    VOTER_STATUS_FULL,      /* it votes and can lead */
    VOTER_STATUS_WITNESS,   /* it votes and never leads */
    VOTER_STATUS_STORE,     /* it never leads, and the stores alone decide who does */
    VOTER_STATUS_NON_VOTER, /* it does neither: a learner, a monitor, a removed member */
    VOTER_STATUS_COUNT
};

/* Returns the standing of a node that had `before` and now reports this role.  A member that is
 * starting or does not answer keeps what it had. */
enum voter_status voter_status_from_role(enum voter_status before, const char *role);

/* The voters as one node sees them.  Without `voters` it has no view. */
struct voter_view {
    struct node_set voters;
    struct node_set next; /* joint consensus: it needs a majority of these, too; else empty */
};

static inline bool voter_view_equal(struct voter_view a, struct voter_view b) {
    return set_equal(a.voters, b.voters) && set_equal(a.next, b.next);
}

/* Copy it with `=`.  What a node has reported outlasts its death. */
struct voters {
    uint8_t nodes;
    struct node_set initial;  /* the setting; empty: there is none */
    struct node_set list;     /* the list that counts; empty: there is none, so the roles decide */
    struct node_set outdated; /* the nodes whose view has been replaced since they reported it */
    struct voter_view view[NODES_MAX];
    struct kinds kinds;
    struct node_set by_status[VOTER_STATUS_COUNT]; /* each node is in one of these */
};

/* Nobody has reported anything.  `initial` is the setting, or empty. */
void voters_init(struct voters *self, uint8_t nodes, struct node_set initial);
/* Takes in the nodes' kinds, before any role.  Each counts as the role of that name, and a proxy
 * has no vote.  No role that such a node reports later makes it one that can lead. */
void voters_set_kinds(struct voters *self, const struct kinds *kinds);
/* Takes in a node's word for its role.  This and the next two require node < nodes. */
void voters_set_role(struct voters *self, uint8_t node, const char *role);
/* Takes in a node's view.  While the cluster `is_forming`, before it has had a leader, there is no
 * list to protect: the setting counts, or else the view that most nodes have. */
void voters_set_view(struct voters *self, uint8_t node, struct voter_view view, bool is_forming);
/* Makes the node's view the list that counts, if those who share it are a majority of it, and the
 * other voters are no majority of the present list.  Of `supporters`, the nodes that take its word
 * as the leader, those without a view are taken to share it. */
void voters_try_adopt(struct voters *self, uint8_t node, struct node_set supporters);

/* Does a list or a role decide who votes?  If not, all nodes vote and can lead. */
bool voters_are_specified(const struct voters *self);
/* The nodes whose votes count.  Never empty. */
struct node_set voters_current(const struct voters *self);
/* The nodes that can lead: the voters whose role allows it.  Where only witnesses or stores vote,
 * they choose among the other nodes. */
struct node_set voters_electable(const struct voters *self);
/* The nodes that go by a view which does not count yet. */
struct node_set voters_proposers(const struct voters *self);
/* The list by which `node` counts these votes: its view, or without one the voters.  In a joint
 * consensus it is the new list if they are a majority of the old one. */
struct node_set voters_counted_by(const struct voters *self, uint8_t node, struct node_set votes);
/* Are these a majority in the eyes of `node`: by its view, or without one by the voters? */
bool voters_satisfy(const struct voters *self, uint8_t node, struct node_set votes);
/* Do some of `running` owe a leader?  They all reach each other both ways, one of them can lead,
 * and they are a majority of the voters, and of each view among them that does not count yet.
 * blocked[from]: whom that node does not reach. */
bool voters_can_elect(const struct voters *self, struct node_set running,
                      const struct node_set blocked[]);
