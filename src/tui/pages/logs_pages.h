/* tui/pages/logs_pages.h - the pages for a recording that is made of log files.
 *
 * Logs show no links, leases or heartbeats, and only rough times.  So these pages draw less
 * than the others, and say more in words.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/text.h"
#include "trace/event.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "tui/draw/draw.h"
#include "tui/model/dashboard.h"
#include "tui/model/folds.h"
#include "tui/pages/pages.h"
#include "view/story.h"
#include "view/view.h"

/* These replace the list of pages, and the keys that all full pages share. */
extern const struct page *const logs_pages[];
extern const struct page logs_main_page, logs_lanes_page, logs_members_page, logs_why_page;
extern const struct key logs_keys[];
/* Replaces title_draw() and status_draw(). */
page_function logs_status_draw;

/* ---- events */

/* The number of the event that the page on top points at; the history's count if there is none. */
size_t logs_pointed_at(const struct dashboard *d);
/* The same for the last log event before number `end`. */
size_t logs_last_event(const struct dashboard *d, size_t end, struct event *out);

/* ---- drawing */

/* The incident that is shown, including its future steps. */
struct story logs_story(const struct dashboard *d);
/* The members' names, shortened to the length used on this screen. */
struct names logs_names(const struct dashboard *d);
/* By enum member_status. */
extern const struct member_look {
    enum style style;
    const char *lane; /* its glyph in the space-time diagram */
} member_looks[MEMBER_COUNT];
/* The time of an event in so many columns, with fewer digits if need be. */
void logs_draw_time(const struct dashboard *d, const struct event *event, struct rect rect,
                    struct cells *cells);
/* Its sign and its text, shortened if need be.  ahead: it lies in the future. */
void logs_draw_event(const struct dashboard *d, const struct event *event, bool ahead,
                     struct rect rect, struct cells *cells);

/* The lines of the sheet of events, and the text of one for its filter. */
void logs_draw_list(const struct dashboard *d, const struct event_list *list, int cursor,
                    struct rect rect, struct cells *cells);
void logs_add_line(const struct view *view, const struct event *event, struct text *out);
/* Writes the length of each fold into the timeline in `rect`, where it fits: "//3 d//". */
void logs_label_folds(const struct folds *folds, struct rect rect, struct cells *cells);
