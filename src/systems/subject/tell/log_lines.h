/* The log lines of a real node, as the dashboard's `y` shows them. */
#pragma once

#include <stdint.h>

#include "core/tell/view.h"
#include "core/tell/why.h"

/* Adds what the node has logged up to now_us to the empty answer *out. */
void log_lines_why_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
