/* Describes the timeout that a real system is waiting for after losing its leader. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/state.h"

/* Writes a status-line sentence to `out`, which must be empty.  Returns false if the system is not
 * waiting or reported no such setting. */
bool timeout_wait_describe(const struct state *state, int64_t now_us, struct text *out);
