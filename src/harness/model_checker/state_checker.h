/* Checks the safety invariants of a move, and whether a state requires a leader. */
#pragma once

#include <stdbool.h>

#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"

/* Rebuilds a safety checker with the history up to `state`.  States do not store a checker. */
void state_checker_restore(struct safety_checker *checker, const struct explore_state *state);

/* Checks a move with a checker restored before it, and saves the checker's history in `state`.
 * Returns true, and fills in *out, if one of config->properties is violated. */
bool state_checker_check_move(struct safety_checker *checker, struct explore_state *state,
                              const struct move_log *log, struct violation *out);

enum agreement {
    AGREEMENT_NOT_REQUIRED, /* no quorum is connected */
    AGREEMENT_MISSING,
    AGREEMENT_REACHED, /* a node leads, and all that are connected to it acknowledge it */
    /* A quorum is connected, but some link is cut one way.  There must be a leader, but a node that
     * the ring skips need not know it. */
    LEADER_MISSING,
    LEADER_PRESENT,
};

/* Returns whether recovery requires a leader in this state, and whether there is one. */
enum agreement state_checker_agreement(const struct explore_state *state);

/* Returns the time allowed for recovery from this state, in ticks on the slowest clock, rounded up.
 * It is shorter during a clean handover, and longer with one-way cuts or pending changes of the
 * active list. */
int state_checker_recovery_ticks(const struct explore_state *state);
