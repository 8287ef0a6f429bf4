/* explore/judging.h - a state judged: by the judges of every trace, and by what a leader is owed.
 *
 * No state carries a judge.  Most of what one knows can be read off the nodes, the rest is in
 * struct grants: judge_resume() puts a judge together, judge_move() keeps what is new.
 */
#ifndef EXPLORE_JUDGING_H
#define EXPLORE_JUDGING_H

#include "explore.h"

/* A judge that has seen everything up to this state. */
void judge_resume(struct judge_safety *judge, const struct explore_state *state);
/* Judge what a move did, then remember it in the state.  judge was resumed before the move.
 * Returns how many properties (of config.properties) were broken. */
int judge_move(struct judge_safety *judge, struct explore_state *state, const struct move_log *log,
               struct violation out[VIOLATIONS_MAX]);

/* ---- L1 ------------------------------------------------------------------------------------- */

enum agreement {
    AGREEMENT_NOT_OWED, /* no quorum reaches each other: nothing is promised */
    AGREEMENT_MISSING,
    AGREEMENT_REACHED, /* a leader leads, and everyone connected with it acknowledges it */
    /* A quorum reaches each other, but a link to or from others is cut one way: a node that the
     * ring skips may stay unserved, yet somebody must lead. */
    LEADER_MISSING,
    LEADER_PRESENT,
};
enum agreement explore_agreement(const struct explore_state *state);
/* L1's bound for this state in ticks, rounded up: timers_recovery_us(), more for a list that still
 * has to change. */
int explore_bound_ticks(const struct explore_state *state);

#endif
