/* Describes the status line and the node faults of a real system; see struct subject_describe. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/phrase.h"
#include "core/trace/state.h"

struct phrase system_status_line(const struct state *state, int64_t now_us, struct situation *out);
void system_describe_node_faults(const struct state *state, uint8_t node, bool is_brief,
                                 struct text *out);
