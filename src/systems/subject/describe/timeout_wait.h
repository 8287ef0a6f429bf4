/* Names the timeout that a real system waits for after it has lost its leader. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/state.h"

/* Writes a sentence for the status line to the empty `out`.  Returns false if the system is not
 * waiting, or has reported no such setting. */
bool timeout_wait_describe(const struct state *state, int64_t now_us, struct text *out);
