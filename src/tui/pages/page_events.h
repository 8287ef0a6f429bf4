/* The list of events. */
#pragma once

#include "core/tell/view.h"
#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"

/* Draws the view's newest events, as many as fit, the newest at the bottom. */
void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells);
