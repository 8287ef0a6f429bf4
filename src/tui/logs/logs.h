/* tui/logs/logs.h - the pages where a recording is made of log files (trace/logged.c).
 *
 * Logs tell of no links, leases or heartbeats, and of times only roughly: so these pages draw less
 * than the others, and say more in words.
 */
#ifndef TUI_LOGS_LOGS_H
#define TUI_LOGS_LOGS_H

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"

/* In the place of the list of pages, and of the keys that all full pages share. */
extern const struct page *const logs_pages[];
extern const struct page logs_main_page, logs_lanes_page, logs_members_page;
extern const struct key logs_keys[];
/* In the place of title_draw() and status_draw(). */
page_function logs_status_draw;

/* ---- keys */

/* The event that a page points at; of the history.  Its count: there is none. */
size_t logs_pointed_at(const struct dashboard *d);
/* The last one that is listed, before event `end` of the history; its count: there is none. */
size_t logs_last_event(const struct dashboard *d, size_t end, struct event *out);

/* ---- what they draw with */

/* The incident that is shown, with what is still to come of it. */
struct story logs_story(const struct dashboard *d);
/* The members' names, as long as they are everywhere on this screen. */
struct names logs_names(const struct dashboard *d);
enum style logs_style(const struct logged_member *member);
enum style logs_tone_style(enum tone tone);
/* The time of an event in so many columns, with fewer digits if need be. */
void logs_draw_time(const struct dashboard *d, const struct event *event, struct rect rect,
                    struct cells *cells);
/* Its sign and its words, fewer if need be.  ahead: it is still to come. */
void logs_draw_event(const struct dashboard *d, const struct event *event, bool ahead,
                     struct rect rect, struct cells *cells);

#endif
