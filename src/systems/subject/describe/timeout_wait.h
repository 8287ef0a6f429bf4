/* Describes the failure-detection timeout that must expire before a real system replaces a lost
 * leader. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/state.h"

/* Writes a sentence for the status line to `out`, which must be empty.  Returns false if the system
 * is not waiting for a timeout, or if the timeout is not among the settings that it reported. */
bool timeout_wait_describe(const struct state *state, int64_t now_us, struct text *out);
