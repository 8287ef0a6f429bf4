/* explore/reduce.h - what need not be tried.
 *
 * tests/unit/explore_reductions.c switches each reduction off and compares the states that are
 * reached, explore_search.c compares the verdicts.
 *
 * `acks`: an acknowledgement arrives at once when nothing can come between: its receiver is awake
 * and waits long enough, and no cut, partition or stall is left to choose.  All it does is to take
 * a hop off a waiting list; whatever else is due there is a move of its own, and so is losing the
 * acknowledgement or holding it back.  It overtakes what is before it on its link: a few states are
 * reached that the full exploration does not have, and none is missed.
 *
 * `dead acks`: an acknowledgement that no hop waits for is not kept when it changes nothing: its
 * receiver is awake, and must take it within the tick.
 *
 * Both keep an acknowledgement whose receiver has another hop to give up while rule 6, 5 or 1 is
 * due: taking it follows that rule before the hop is given up, and a new heartbeat replaces an old
 * one that still waits.
 *
 * `dead tokens`: the same for tokens that come to nothing and that nobody waits for: their receiver
 * is bound, or they come home too late, and neither changes before time passes: nobody has
 * resigned, nor can.
 *
 * `safe hops`: once no fault is left to choose and all nodes are awake and connected, every message
 * arrives within its tick, and so does its acknowledgement.  No hop tried from now on can time out,
 * so how patient a node is makes no difference, nor for how long it waits for a hop under way: both
 * are forgotten.  What stays:
 *   - a hop that is overdue already: it may be given up before its acknowledgement comes;
 *   - a hop that was lost: it will be given up;
 *   - who waits for a RELEASE: the time allowed for a handover depends on it (judging.c).
 *
 * `time jump`: when no fault is left to choose and nobody is dead, stalled, cut off or late, time
 * jumps to the next instant at which anything is due (moves.c).
 *
 * `order of steps`: see order.h.
 *
 * That nodes resemble each other cannot be used: their names are their priorities. */
#ifndef EXPLORE_REDUCE_H
#define EXPLORE_REDUCE_H

#include "explore.h"

/* Is no fault left to choose? */
bool reduce_faults_are_spent(const struct explore_state *self);
/* Reduction `safe hops`: will every hop tried from now on be acknowledged within its tick? */
bool reduce_hops_are_safe(const struct explore_state *self);
/* May a promise end before its time, because a leader has resigned or still may? */
bool reduce_release_may_come(const struct explore_state *self);
/* Has the node, which is not dead, a hop to give up? */
bool reduce_hop_is_overdue(const struct explore_state *self, uint8_t node);
/* Reduction `acks`: does the acknowledgement of this hop end a wait of `node`, at once? */
bool reduce_ack_ends_waiting(const struct explore_state *self, uint8_t node,
                             const struct message *hop);
/* Reductions `acks` and `dead acks`: may `node` take the acknowledgement of this hop at once? */
bool reduce_ack_at_once(const struct explore_state *self, uint8_t node, const struct message *hop);
/* Reduction `dead tokens`. */
bool reduce_token_is_nothing(const struct explore_state *self, const struct flight *flight);

#endif
