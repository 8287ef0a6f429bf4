/* Canonical byte encoding of a state of the built-in election. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"

/* Writes the canonical encoding of a normalized state (see reduce_normalize()) whose unit_us is
 * EXPLORE_UNIT_US.  Returns its length, or 0 if the state has overflowed or its terms differ by
 * more than config->max_term_spread. */
size_t pack_state(const struct explore_state *state, uint8_t out[PACK_BYTES_MAX]);

/* Rebuilds a state from what pack_state() wrote.  The state borrows the config. */
void unpack_state(const uint8_t *data, size_t bytes, const struct explore_config *config,
                  struct explore_state *out);
