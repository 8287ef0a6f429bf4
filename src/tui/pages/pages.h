/* tui/pages/pages.h - every page, and every sheet or dialog that lies on top of one.
 *
 * One file each: it draws the page and has the functions of its keys (tui/keys.h).  What a click
 * means is written into the cells while they are drawn (tui/draw/cells.h).
 */
#ifndef TUI_PAGES_PAGES_H
#define TUI_PAGES_PAGES_H

#include "tui/dashboard.h"
#include "tui/draw/layout.h"

typedef void page_function(struct dashboard *d, const struct layout *layout, struct cells *cells);

/* ---- pages */
page_function main_draw, space_time_draw, beliefs_draw;
/* ---- on top of them */
page_function why_draw, menu_draw, help_draw, events_draw, output_draw, partition_draw, cut_draw,
    prompt_draw, filter_draw, confirm_draw;

/* ---- parts of the main page */
/* The last events that the filter lets pass, without the `scroll` newest. */
void log_draw(const struct dashboard *d, const struct view *view, const char *filter, int scroll,
              struct rect rect, struct cells *cells);
/* Does the filter let the line of the log pass?  A part of the line in any case; one capital
 * letter that names a node: lines that name it. */
bool log_matches(const char *line, const char *filter, uint8_t nodes);

/* ---- around every page */
page_function title_draw, status_draw, reader_draw, notes_draw, timeline_draw, footer_draw;

/* What distinguishes a world of two, and whether it is safe; in one row. */
void world_status_draw(struct dashboard *d, const struct view *view, bool second, struct rect rect,
                       struct cells *cells);

/* What the reader of this page is to do.  True: to come back to it (lesson_say_astray()). */
bool reader_say_wants(const struct dashboard *d, const struct player_page *page, struct text *out);

/* ---- leaving, where that is more than taking the page away */
void main_leave(struct dashboard *d);
void line_leave(struct dashboard *d);

/* ---- clicks on what only one page shows */
void space_time_pick(struct dashboard *d, size_t number);
/* To the mark that is shown in this column of the timeline, or to its moment. */
void timeline_go(struct dashboard *d, uint32_t column);

/* ---- keys */
/* The row of the table as it is meant in this run.  False: the key has no meaning there. */
bool key_here(const struct dashboard *d, const struct key_row *row, struct key_row *out);
/* The same, but false, too, if it is of no use on the page on top, as things stand. */
bool key_is_useful(const struct dashboard *d, const struct key_row *row, struct key_row *out);

/* ---- asked for from elsewhere */
/* Of logs: the event under the cursor of the list, by its number in the history; SIZE_MAX. */
size_t events_pointed_at(const struct dashboard *d);
/* The lowest line of the list, in words. */
void events_say_lowest(const struct dashboard *d, struct text *out);
void why_open(struct dashboard *d);
/* The same about this node (NODE_NONE: as the key chooses) and this event (SIZE_MAX: the same). */
void why_open_about(struct dashboard *d, uint8_t node, size_t number);
/* The pages up to PAGE_WHY have a word behind --view. */
const char *view_name(enum page page);
void view_open(struct dashboard *d, enum page page);
/* Judge an expectation from now on.  False: the answer says why not. */
bool prompt_expect(struct dashboard *d, const struct statement *statement);
/* Show this branch, as a person chooses it. */
void branch_choose(struct dashboard *d, int to);
/* Only lines with this text; "": all of it. */
void help_open(struct dashboard *d, const char *search);
/* An empty menu; rows are added by its owner. */
void menu_open(struct dashboard *d, const char *title,
               void (*choose)(struct dashboard *d, int row));
void menu_add(struct dashboard *d, const char *name, const char *help);
/* A row that only says more about the one above it. */
void menu_add_note(struct dashboard *d, const char *name, const char *help);
void menu_add_heading(struct dashboard *d, const char *name);
/* The search has changed.  Nothing happens unless it is that of a menu. */
void menu_refill(struct dashboard *d);
/* Is a menu being searched? */
bool menu_is_searched(const struct dashboard *d);

/* Open the `:` line with this in it. */
void prompt_begin(struct dashboard *d, const char *typed);
/* What the dialog about groups or about one link would do.  Returns how many commands. */
enum { LINK_COMMANDS_MAX = 2 };
int links_commands(const struct dashboard *d, enum page dialog,
                   struct command out[LINK_COMMANDS_MAX]);
/* Cut the link from x to y, this way only, or restore what is cut already. */
void apply_cut(struct dashboard *d, uint8_t x, uint8_t y);
/* A character that is no key goes into the line being typed.  False: none is. */
bool line_takes(struct dashboard *d, int code);

/* Look now and then at what programs write to their stderr. */
void output_look(struct dashboard *d);
/* `:exec B COMMAND` */
void exec_open(struct dashboard *d, const char *rest);
/* In each turn: the command lasts no longer than its page. */
void exec_look(struct dashboard *d);

/* Put the cursor on a beat of the story. */
void beat_pick(struct dashboard *d, int at);

/* The first line to be drawn of a sheet with room for `rows`; *position: which they are, if there
 * are more. */
int scroll_to(struct dashboard *d, int lines, int rows, struct text *position);

#endif
