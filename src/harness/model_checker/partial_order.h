/* Partial-order reduction: explores only one interleaving of independent moves. */
#pragma once

#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"

/* Moves a persistent set to the front of `moves`, preserving order, and returns its size: `count`
 * if the reduction is disabled or does not apply.  Requires that an event is due before time
 * advances. */
int partial_order_reduce(const struct explore_state *state, struct move *moves, int count);
