/* The timeline: the whole run in one row. */
#pragma once

#include <stdint.h>

#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* Draws the timeline if the layout has a row for it, and saves its scale for timeline_seek(). */
void timeline_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
/* Seeks to the mark in `column`, or else to the column's time. */
void timeline_seek(struct dashboard *d, uint32_t column);
