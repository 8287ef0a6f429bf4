/* The lines in the panel of a node.  panel_add_lines() chooses them; panel_draw.c draws them. */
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
    struct short_text value; /* at the right end, if both fit */
    enum style style, value_style, bar_style;
    int64_t bar_part, bar_whole; /* of a bar between the two; a whole of 0: there is none */
    bool is_quote;               /* it gets quotation marks, and may take two rows */
};

struct panel {
    const struct scene *scene; /* not for subjects */
    const struct view *view;
    int64_t now_us;
    uint8_t node;
    enum node_status status;
    bool is_running; /* neither down nor paused */
    const struct state_node *state;
    const struct view_report *report; /* what a program has said about itself */
    int cols;                         /* of a line */

    int count;
    struct panel_line line[PANEL_LINES_MAX];
    int detail;                /* the index of the line with its lease, its vote or its trouble */
    const char *role;          /* in its heading; NULL: the usual word */
    struct short_text warning; /* on its bottom edge, or "" */
};

/* Adds a line and returns it.  A panel shows its first lines, as many as it has space for. */
struct panel_line *panel_add(struct panel *panel, enum style style, const char *text);

/* Returns the panel of a node, with all of its lines worded for `cols` columns. */
struct panel panel_of(const struct scene *scene, uint8_t node, int cols);
/* Returns the style for the age of the last heartbeat: a warning if a node that waits for the next
 * one has waited too long. */
enum style panel_heartbeat_style(const struct panel *panel, int64_t age_us);
/* Returns the short label of a heartbeat: "♥", or "hb" in ASCII. */
const char *panel_heart(const struct panel *panel);
