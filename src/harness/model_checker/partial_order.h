/* Partial-order reduction: of steps whose order does not matter, one order is explored. */
#pragma once

#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"

/* `order of steps`: keeps only the moves that go first, in their order, at the front of `moves`.
 * Returns how many there are: all `count` if the reduction is switched off or does not apply.
 * Requires that something must happen before time passes. */
int partial_order_reduce(const struct explore_state *state, struct move *moves, int count);
