/* Tracks the anchor of a scenario: the leader that the selector `old-leader` refers to.  The group
 * selectors (`next`, `others`, `minority` and `majority`) are relative to the anchor.
 *
 * A fault that targets the leader, or uses a group selector, moves the anchor to the current
 * leader.  Conditions and repairs (commands that end a fault) do not move the anchor, so they refer
 * to the same nodes as the preceding fault.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/state.h"

struct selector_context; /* defined in scenario/statement.h */

/* The nodes that do not fully participate in elections.  All zero means that every node votes and
 * can lead, as in the built-in election.
 *
 * The nodes of a lock store are in both sets, so that group selectors refer to the other nodes.  If
 * only the lock store votes, the other electable nodes count as the voters.
 */
struct participation {
    struct node_set non_voters, non_leaders;
    struct node_set admitted; /* were in both sets, but have since become voters or electable */
};

struct participation participation_current(const struct state *state);

/* Zero-initialize before use.  `node` and the targeted_* sets hold at most one node each. */
struct anchor {
    struct node_set node;
    uint32_t term;   /* the term in which `node` led */
    bool is_deposed; /* `node` has lost leadership since it became the anchor */
    /* The last fault or repair was `revive`, not counting commands with completes_revive. */
    bool has_revived;
    struct node_set stale; /* earlier leaders that still claim leadership */
    struct node_set down;
    struct node_set partitioned; /* nodes partitioned from `node`, while it is running */
    /* The nodes that `leader`, `follower` and `store leader` resolved to in the last fault that
     * used them. */
    struct node_set targeted_leader, targeted_follower, targeted_store_leader;
    /* Snapshot from when the anchor was set, so a node that is removed later stays in its group. */
    struct participation participation;
};

/* Resolves the selector `leader` in a command.  Returns NODE_NONE if there is no leader.  Differs
 * from state_leader() only if terms cannot tell several leaders apart.  If `isolate leader` hit A,
 * and now A and C both lead, the result is C, which no fault has targeted.  If all were targeted,
 * it is the latest target. */
uint8_t anchor_leader(const struct anchor *self, const struct state *state, int64_t now_us);

/* Updates the anchor.  Call before resolving `command`.  `current` gives the current leader and
 * followers; current->anchor is ignored.  The anchor does not move while there is no leader. */
void anchor_handle_command(struct anchor *self, const struct command *command,
                           const struct unresolved_args *selectors, const struct state *state,
                           const struct selector_context *current);

/* Adjusts *context, which holds the current roles, for resolving the selectors of `command`.  In a
 * repair, `leader`, `follower` and `store leader` mean the target of the earlier fault: after `kill
 * leader` has killed A, `revive leader` revives A, even if B leads by now.  So does `wipe leader`
 * refer to A while A is down. */
void anchor_adjust_context(const struct anchor *self, const struct command *command,
                           const struct unresolved_args *selectors,
                           struct selector_context *context);

/* Sets an unset anchor to the current leader, if a condition's `selectors` need an anchor. */
void anchor_handle_condition(struct anchor *self, const struct unresolved_args *selectors,
                             const struct state *state, int64_t now_us);

/* Call after each event has been applied to `state`. */
void anchor_handle_event(struct anchor *self, const struct state *state);
