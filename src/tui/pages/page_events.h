/* The list of events. */
#pragma once

#include "core/describe/view.h"
#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"

/* Draws as many of the newest events of `view` as fit in `rect`, newest at the bottom.  Omits
 * dropped messages, which only the full events page shows. */
void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells);
