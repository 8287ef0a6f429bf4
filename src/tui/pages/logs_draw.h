/* What all pages of logs draw with.
 *
 * Logs show no links, leases or heartbeats, and only rough times.  So these pages draw less than
 * the others, and say more in words. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "trace/event.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"

/* By enum member_status. */
extern const struct member_look {
    enum style style;
    const char *lane; /* its glyph in the space-time diagram */
} logs_member_looks[MEMBER_COUNT];

/* The members' names, shortened to the length used on this screen. */
struct names logs_names(const struct dashboard *d);
/* The time of an event in so many columns, with fewer digits if need be. */
void logs_draw_time(const struct dashboard *d, const struct event *event, struct rect rect,
                    struct cells *cells);
/* Draws the event's glyph and text, shortened if need be; dim if it is `ahead` of the moment
 * shown. */
void logs_draw_event(const struct dashboard *d, const struct event *event, bool ahead,
                     struct rect rect, struct cells *cells);
/* The number of the last log event before number `end`, which goes into *out; the history's count
 * if there is none. */
size_t logs_last_event(const struct dashboard *d, size_t end, struct event *out);
