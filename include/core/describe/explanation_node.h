/* Why a node leads, or what it still lacks. */
#pragma once

#include <stdint.h>

#include "core/describe/view.h"
#include "core/describe/explanation.h"

/* Fills *out with why the node leads at now_us, or why not.  The node must be one of the run. */
void explanation_for_node(const struct view *view, uint8_t node, int64_t now_us,
                          struct explanation *out);
