/* The events of log files in the sheet that lists them. */
#pragma once

#include "base/text.h"
#include "trace/event.h"
#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"
#include "tui/pages/page_events.h"
#include "view/view.h"

/* Draws the lines of the list, with the cursor on the one of this index. */
void logs_draw_list(const struct dashboard *d, const struct event_list *list, int cursor,
                    struct rect rect, struct cells *cells);
/* Adds the text of an event that the filter is matched against. */
void logs_add_line(const struct view *view, const struct event *event, struct text *out);
