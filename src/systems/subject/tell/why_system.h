/* The explanations of a real system; see struct subject_tell. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/tell/situation.h"
#include "core/tell/view.h"
#include "core/tell/why.h"
#include "core/tell/why_event.h"
#include "core/tell/why_lines.h"
#include "core/trace/state.h"

struct phrase why_system_situation(const struct state *state, int64_t now_us, struct synopsis *out);
void why_system_faults(const struct state *state, uint8_t node, bool is_brief, struct text *out);
void why_system_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
void why_system_event(const struct state *before, const struct why_case *about, struct why *out);
