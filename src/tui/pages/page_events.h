/* The list of events. */
#pragma once

#include "core/describe/view.h"
#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"

/* Draws the view's newest events, as many as fit, the newest at the bottom.  Ignored messages
 * are left to the events page. */
void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells);
