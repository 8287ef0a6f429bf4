/* The lines in the panel of a node.  build_lines() chooses them; panel_draw.c draws them. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/view.h"
#include "core/trace/state.h"
#include "tui/draw/style.h"

enum {
    PANEL_LINES_SHOWN = 4, /* on a large screen; it sets the height of the panels */
    PANEL_LINES_MAX = 2 * PANEL_LINES_SHOWN,
    PANEL_LINE_BYTES = 320,
};

struct panel_line {
    char text[PANEL_LINE_BYTES];
    struct short_text value; /* right-aligned, if it fits */
    enum style style, value_style, bar_style;
    int64_t bar_part, bar_whole; /* progress bar between text and value; none if bar_whole is 0 */
    bool is_quote;               /* drawn in quotation marks; may take two rows */
};

struct panel {
    const struct scene *scene; /* private; subjects must not use it */
    const struct view *view;
    int64_t now_us;
    uint8_t node;
    enum node_status status;
    bool is_running; /* neither down nor paused */
    const struct state_node *state;
    const struct view_report *report; /* the status that a program has reported */
    int cols;                         /* line width */

    int line_count;
    struct panel_line lines[PANEL_LINES_MAX];
    int detail_index;          /* index of the line with the lease, vote or problem */
    const char *role;          /* shown in the heading; NULL: the default */
    struct short_text warning; /* shown on the bottom edge, or "" */
};

/* Appends a line and returns it.  A panel shows as many of its first lines as fit. */
struct panel_line *panel_add_line(struct panel *panel, enum style style, const char *text);

/* Returns a node's panel, with its lines formatted for `cols` columns. */
struct panel panel_build(const struct scene *scene, uint8_t node, int cols);
/* Returns the style for the age of the last heartbeat: a warning if the next one is overdue. */
enum style panel_heartbeat_style(const struct panel *panel, int64_t age_us);
/* Returns the short label of a heartbeat: "♥", or "hb" in ASCII. */
const char *panel_heartbeat_symbol(const struct panel *panel);
