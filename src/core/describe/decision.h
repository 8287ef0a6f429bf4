/* Explains the decisions of a node in the built-in election.  A guard is a condition that a
 * protocol rule tests.  A what-if is a change that would have led to another outcome. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/explanation_lines.h"
#include "core/election/message.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_event.h"
#include "core/trace/state.h"

/* Adds the rule, guards, what-ifs and consequences of the decision that produced query->event. */
void decision_explain(const struct state *before, const struct explanation_query *query,
                      struct explanation *out);

/* Returns the text of the guard "free to vote".  `holds` is true if no
 * vote binds `node` at `now_us`. */
struct guard_text decision_describe_free_guard(const struct state *state, uint8_t node,
                                               int64_t now_us, bool holds);

/* Returns the text of the guard "`votes` are a quorum", for a message of this kind. */
struct guard_text decision_describe_quorum_guard(const struct state *state, enum message_kind kind,
                                                 struct node_set votes);
