/* `export --format story`: the story of a whole run. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/trace_input.h"

/* Reads the rest of the trace, and prints the steps from from_us to to_us as lines or as JSON.
 * Errors are left in `input`. */
void export_story(struct trace_input *input, int64_t from_us, int64_t to_us, bool as_json);
