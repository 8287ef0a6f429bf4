/* Explains the decisions of a node in the built-in election. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/election/message.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_event.h"
#include "core/describe/explanation_lines.h"
#include "core/trace/state.h"

/* Adds the rule, its guards and the what-ifs for an event that results from a decision. */
void decision_explain(const struct state *before, const struct explanation_query *query,
                      struct explanation *out);

/* Describes the guard "free to vote" for explanation_add_guard().  `is_satisfied` is whether `node`
 * is free at `now_us`. */
struct phrase decision_describe_free_guard(const struct state *state, uint8_t node, int64_t now_us,
                                           bool holds);

/* Describes the guard that a message of this kind has the votes of a quorum. */
struct phrase decision_describe_quorum_guard(const struct state *state, enum message_kind kind,
                                             struct node_set votes);
