/* Activity bars below the ring, which show each node's recent history.  The subject (the kind of
 * system under test) defines their contents. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/view.h"
#include "tui/draw/style.h"

struct rect;
struct scene;

enum { BAR_MARKS_MAX = 6, BAR_TEXT_BYTES = 80 };
enum { BAR_EXTRA = NODES_MAX, BARS_MAX }; /* pseudo-node for an extra bar below the nodes' bars */

/* A symbol that a bar can show. */
struct bar_mark {
    const char *glyph, *ascii; /* `ascii` may be NULL for the default replacement */
    enum style style;
    const char *legend; /* may be NULL */
};

struct bar_counter {
    char text[BAR_TEXT_BYTES];
    enum style style;
};

/* A zeroed struct means no bars. */
struct bars {
    struct node_set nodes;      /* the nodes that have a bar */
    const char *extra_name;     /* label of BAR_EXTRA, or NULL if there is none */
    int64_t span_us;            /* time covered by a bar; at least a second */
    char title[BAR_TEXT_BYTES]; /* shown before the legend */
    struct bar_mark marks[BAR_MARKS_MAX];
    /* Returns the index in `marks` for the cell of `node` that covers [from_us, to_us). */
    int (*choose_mark)(const struct view *view, uint8_t node, int64_t from_us, int64_t to_us,
                       int64_t now_us);
    const char *empty_reason[BARS_MAX]; /* text to show instead of a bar; may be NULL */

    /* The counter next to each bar, and their total, which is shown in compare mode.  If total.text
     * is "", there are no counters. */
    struct bar_counter counters[BARS_MAX], total;
};

int bars_count(const struct bars *self);
/* Draws the bars of `scene`.  Draws the legend above them if `rect` has a spare row. */
void bars_draw(const struct scene *scene, struct rect rect);
/* Draws the bar of one node, without its name and counter. */
void bars_draw_one(const struct scene *scene, uint8_t node, struct rect rect);
