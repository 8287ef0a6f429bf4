/* Explains why a node leads, or why it does not. */
#pragma once

#include <stdint.h>

#include "core/describe/view.h"
#include "core/describe/explanation.h"

/* Fills *out with the explanation for `node` at `now_us`.  The node must exist in the run. */
void explanation_for_node(const struct view *view, uint8_t node, int64_t now_us,
                          struct explanation *out);
