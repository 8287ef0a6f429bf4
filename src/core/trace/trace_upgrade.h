/* Converts the events that an earlier version recorded to what they are now.
 * tests/data/releases has the traces that must stay readable. */
#pragma once

#include "core/base/text.h"
#include "core/trace/header.h"

/* If the event `object`, which must be valid JSON, needs a conversion, writes the converted event
 * to `out` and returns true. */
bool trace_upgrade_event(const struct trace_header *header, const char *object, struct text *out);
