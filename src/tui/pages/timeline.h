/* The whole run as one line. */
#pragma once

#include <stdint.h>

#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* Draws the timeline, if the layout has a row for it, and notes its scale for timeline_seek(). */
void timeline_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
/* Goes to the mark in this column of the timeline, or to its time. */
void timeline_seek(struct dashboard *d, uint32_t column);
