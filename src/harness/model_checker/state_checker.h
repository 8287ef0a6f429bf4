/* Checks the safety invariants of a move (a transition of the built-in election), and evaluates
 * states for the liveness check. */
#pragma once

#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"

/* Rebuilds a safety checker from the history variables in `state`, which is too small to store the
 * checker itself. */
void state_checker_restore(struct safety_checker *checker, const struct explore_state *state);

/* Checks the move in `log`, which led to `state`, and updates the history variables in `state`.
 * `checker` must have been restored from the state before the move.  Returns true, and fills in
 * *out, if one of config->properties is violated. */
bool state_checker_check_move(struct safety_checker *checker, struct explore_state *state,
                              const struct move_log *log, struct violation *out);

enum agreement {
    AGREEMENT_NOT_REQUIRED, /* no quorum is connected */
    AGREEMENT_MISSING,
    AGREEMENT_REACHED, /* a node leads, and all nodes connected to it acknowledge it */
    /* In the next two, a quorum is connected, but some link is cut one way.  There must be a
     * leader, but a node that the ring skips need not know the leader. */
    LEADER_MISSING,
    LEADER_PRESENT,
};

/* Returns whether recovery requires a leader in this state, and whether there is one. */
enum agreement state_checker_agreement(const struct explore_state *state);

/* Returns the time allowed for recovery from this state, in ticks on the slowest clock, rounded up.
 * The time is shorter after a leader resigns cleanly, and longer with one-way cuts or pending
 * membership changes. */
int state_checker_recovery_ticks(const struct explore_state *state);
