/* The timeline: the whole run in one row. */
#pragma once

#include <stdint.h>

#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* Draws the timeline if the layout has a row for it, and saves its scale for timeline_seek(). */
void timeline_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
/* Seeks to the marked event in the timeline's `column`.  If the column has no mark, seeks to its
 * start time. */
void timeline_seek(struct dashboard *d, uint32_t column);
