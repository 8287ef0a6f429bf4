/* The anchor of a script: the leader from which `next`, `others`, `minority` and `majority` count.
 * It is the `old-leader`.
 *
 * A fault that is aimed at the leader, or that uses one of these words, moves the anchor to whoever
 * leads then.  Conditions and repairs leave it where it is, so that they speak of the same nodes as
 * the fault above them.  The player and the retelling of commands (scenario/roles.h) both go by
 * this module. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/state.h"

struct selector_context; /* of scenario/statement.h */

/* The nodes that take less than a full part in elections.  All zero: every node votes and can lead,
 * as in the built-in election, whatever its membership.  The nodes of a store are in both sets: the
 * words for groups are about the others, who count as the voters if only the store votes. */
struct participation {
    struct node_set non_voters, non_leaders;
    struct node_set admitted; /* were in both sets, but have got a vote or can lead since */
};

/* Returns them as they are now. */
struct participation participation_current(const struct state *state);

/* It begins all zero.  Each set but `stale`, `partitioned` and `down` has at most one node. */
struct anchor {
    struct node_set node;
    uint32_t term;               /* in which that led */
    bool is_deposed;             /* it has been without the lead since */
    bool has_revived;            /* the last command was a `revive`, or may complete one */
    struct node_set stale;       /* earlier leaders that claimed to lead beside it, and still do */
    struct node_set down;        /* the nodes that are down now */
    struct node_set partitioned; /* the nodes that a partition separates from it while it runs */
    struct node_set targeted_leader, targeted_follower,
        targeted_store_leader; /* in the last fault with that word */
    struct participation
        participation; /* when it was set: a node that is removed later stays in its group */
};

/* Returns what `leader` means in a command, or NODE_NONE.  It is state_leader(), except that of two
 * leaders in one term, or without terms, it prefers the one that no fault was aimed at, or else the
 * one that was struck last. */
uint8_t anchor_leader(const struct anchor *self, const struct state *state, int64_t now_us);

/* Call before a command is resolved.  `command` has the names in it, and `selectors` the rest.
 * `current` says who leads and follows; its `first` is ignored.  Without a leader it stays put. */
void anchor_on_command(struct anchor *self, const struct command *command,
                       const struct unresolved *selectors, const struct state *state,
                       const struct selector_context *current);

/* Changes *context, which says who leads and follows now, into that for the command's words.  In a
 * repair such as `revive`, `leader`, `follower` and `store leader` are whom a fault has struck by
 * these words.  So they are in a `wipe`, while that node is down. */
void anchor_adjust_context(const struct anchor *self, const struct command *command,
                           const struct unresolved *selectors, struct selector_context *context);

/* Call for a condition.  If its words need an anchor and there is none, whoever leads becomes it.
 */
void anchor_on_condition(struct anchor *self, const struct unresolved *selectors,
                         const struct state *state, int64_t now_us);

/* Call after each event, with the state that includes it. */
void anchor_on_event(struct anchor *self, const struct state *state);
