/* The list of events. */
#pragma once

#include "core/describe/view.h"
#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"

/* Draws as many of the view's newest events as fit, newest at the bottom.  Dropped messages appear
 * only on the events page. */
void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells);
