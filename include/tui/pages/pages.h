/* The list of all pages.  tui/widgets/page.h defines struct page.
 *
 * To add a page, write pages/page_NAME.c and add X(NAME) to PAGES below.  The footer, help, man
 * page and buttons are generated from that; `make golden` updates their tests.  Here is a
 * complete page, which v opens, Up and Down scroll, and Esc closes:
 *
 *     #include "core/trace/term.h"
 *     #include "tui/keys/key_navigation.h"
 *     #include "tui/model/dashboard.h"
 *     #include "tui/widgets/sheet.h"
 *
 *     static void fill(const struct dashboard *d, struct sheet *sheet) {
 *         struct event event;
 *         sheet_add_line(sheet, STYLE_TITLE, text_temp("now: %s", short_time(d->now_us).data));
 *         for (size_t at = 0; dashboard_next_event(d, &at, &event);) {
 *             if (event.kind != EVENT_ROLE || event.role != ROLE_LEADER) continue;
 *             sheet_add(sheet, STYLE_DIM, short_time(event.t_us).data, STYLE_LEADER,
 *                       text_temp("%s wins %s", node_name(event.node),
 *                                 short_term(event.term).data));
 *         }
 *     }
 *
 *     const struct page winners_page = {
 *         .name = "winners",
 *         .title = "Winners",
 *         .kind = PAGE_SHEET,
 *         .key = { "v", key_toggle_page, "winners", "who has won each term", .rank = 6 },
 *         .fill = fill,
 *     };
 *
 * - The keys b c d l m u v are free.  `make test ONLY=unit/tui` reports a clash.
 * - Every event has kind, t_us (microseconds from 0) and node (from 0, or NODE_NONE).  EVENT_ROLE
 *   and EVENT_VOTE (a vote) have the node's term, or TERM_NONE.  trace/event.h lists the others.
 * - Text: text_temp() formats a string; text_local(bytes) and text_appendf() build one in `.data`.
 *   Sets of nodes: SET_EMPTY, set_with(set, node), set_has(set, node), short_names(set).data.
 * - d->now_us is the time on the screen, which may be in the past.  At that time, node i below
 *   d->view->nodes has d->view->state->node[i].term, .role and .live.
 * - Styles are meanings: STYLE_PLAIN, _DIM, _TITLE, _LEADER, _FOLLOWER, _GOOD, _WARN and _BAD.
 * - For more than lines of text, give the page `draw` in place of `fill`, as page_menu.c does.
 */
#pragma once

#include "tui/widgets/page.h"

/* The first page is the main page; the manual lists the others in this order. */
#define PAGES(X)                                                                                   \
    X(main)                                                                                        \
    X(space_time)                                                                                  \
    X(explanation)                                                                                 \
    X(events)                                                                                      \
    X(output)                                                                                      \
    X(menu)                                                                                        \
    X(partition)                                                                                   \
    X(prompt)                                                                                      \
    X(help)                                                                                        \
    X(glossary)                                                                                    \
    X(search)

#define X(name) extern const struct page name##_page;
PAGES(X)
#undef X

extern const struct page_set dashboard_pages;
