/* What is said of a multi-primary system in which some node is a primary. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/tell/situation.h"
#include "core/tell/why.h"
#include "core/tell/why_lines.h"
#include "core/trace/state.h"

/* Returns the sentence of the status line, and sets tone and remedy in *out unless all is calm.
 * `primaries` are the situation_leaders(), and must not be empty. */
struct phrase why_primaries_summarize(const struct state *state, struct node_set primaries,
                                      int64_t now_us, struct synopsis *out);

/* Adds what it means that this node is a primary beside these others, which are at least one. */
void why_primaries_beside(const struct state *state, uint8_t node, struct node_set others,
                          struct why *out);
