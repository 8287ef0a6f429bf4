/* Judging the safety of a move, and whether a state needs a leader. */
#pragma once

#include <stdbool.h>

#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"

/* No state holds a judge.  This rebuilds one that has seen everything up to the state. */
void state_checker_restore(struct safety_checker *checker, const struct explore_state *state);

/* Judges a move with a judge from before it, and stores in the state what the judge must remember.
 * True: one of config->properties is violated, as *out says. */
bool state_checker_check_move(struct safety_checker *checker, struct explore_state *state,
                              const struct move_log *log, struct violation *out);

enum agreement {
    AGREEMENT_NOT_REQUIRED, /* no quorum is connected */
    AGREEMENT_MISSING,
    AGREEMENT_REACHED, /* a node leads, and all that are connected to it acknowledge it */
    /* A quorum is connected, but some link is cut one way.  A node that the ring skips may stay
     * unserved, yet there must be a leader. */
    LEADER_MISSING,
    LEADER_PRESENT,
};

/* Says whether L1 (recovery) requires a leader in this state, and whether there is one. */
enum agreement state_checker_agreement(const struct explore_state *state);

/* The time that L1 (recovery) allows from this state, in ticks, rounded up.  It is less during a
 * clean handover, and more with one-way cuts or pending changes of the active list.  It is
 * stretched for the slowest clock. */
int state_checker_recovery_ticks(const struct explore_state *state);
