/* Why a node leads, or what it still lacks. */
#pragma once

#include <stdint.h>

#include "view/view.h"
#include "why/why.h"

/* Why does the node lead, or why not? */
void why_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
