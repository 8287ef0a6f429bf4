/* The text lines of a panel, the box on the ring that shows one node's state.  panel_draw.c draws
 * them. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/view.h"
#include "core/trace/state.h"
#include "tui/draw/style.h"

enum {
    PANEL_LINES_SHOWN = 4, /* lines shown on a large screen; determines the height of a panel */
    PANEL_LINES_MAX = 2 * PANEL_LINES_SHOWN,
    PANEL_LINE_BYTES = 320,
};

struct panel_line {
    char text[PANEL_LINE_BYTES];
    struct short_text value; /* right-aligned, if it fits */
    enum style style, value_style, bar_style;
    /* A progress bar between `text` and `value`, filled to bar_part / bar_whole.  There is no bar
     * if bar_whole is 0. */
    int64_t bar_part, bar_whole;
    bool is_quote; /* drawn in quotation marks; may take two rows */
};

struct panel {
    /* Private to the dashboard; the hooks of struct subject_tui must not use it. */
    const struct scene *scene;
    const struct view *view;
    int64_t now_us;
    uint8_t node;
    enum node_status status;
    bool is_running; /* neither down nor paused */
    const struct state_node *state;
    const struct view_report *report; /* the status that a node program reported */
    int cols;                         /* line width */

    int line_count;
    struct panel_line lines[PANEL_LINES_MAX];
    int detail_index;          /* the line with the lease, vote or problem */
    const char *role;          /* shown in the heading; NULL selects the default role name */
    struct short_text warning; /* shown on the bottom edge, or "" */
    struct short_text address; /* of a real node, or "" */
    struct short_text lag;     /* such as "lag 12 s", or "" */
    bool is_behind;            /* the lag is worth a warning */
    /* What a down node's disk has lost, such as "lost 12 KB unsynced" and "in FILE", or "". */
    struct short_text loss, loss_place;
};

/* Appends a line and returns it.  Lines that do not fit are dropped from the end. */
struct panel_line *panel_add_line(struct panel *panel, enum style style, const char *text);

/* Returns a node's panel, with its lines formatted for `cols` columns. */
struct panel panel_build(const struct scene *scene, uint8_t node, int cols);
/* Returns the style for a heartbeat that is age_us old: STYLE_WARN if the next heartbeat is
 * overdue. */
enum style panel_heartbeat_style(const struct panel *panel, int64_t age_us);
/* Returns "♥", or "hb" with --ascii. */
const char *panel_heartbeat_symbol(const struct panel *panel);
