/* The list of events. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"
#include "view/view.h"

struct event_list {
    const struct view *view;
    int count;
    const struct view_line *line[VIEW_NOTABLE_MAX];
};

/* The lines of a view's log that match the filter, newest first; valid until the next call. */
const struct event_list *events_matching(const struct view *view, const char *filter);
/* Draws the view's newest events, as many as fit, the newest at the bottom. */
void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells);
