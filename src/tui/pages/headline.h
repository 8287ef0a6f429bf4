/* The headline in the middle of the ring.  It adds to the status line, and does not repeat it:
 * while a healthy leader works, it is empty. */
#pragma once

#include "tui/draw/strip.h"
#include "tui/pages/scene.h"

/* Adds an item for each line of the headline, the most important first. */
void headline_describe(const struct scene *self, struct strip *out);
