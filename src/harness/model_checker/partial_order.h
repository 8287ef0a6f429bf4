/* Partial-order reduction: explores only one interleaving of independent moves. */
#pragma once

#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"

/* Puts the moves of a persistent set at the front of `moves`, preserving their order, and returns
 * their number.  Returns `count` if the reduction is disabled or does not apply.  Some event must
 * be due in the current tick. */
int partial_order_reduce(const struct explore_state *state, struct move *moves, int count);
