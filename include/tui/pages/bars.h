/* Activity bars below the ring, which show each node's recent history as defined by the subject. */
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
    const char *legend; /* legend text, or NULL */
};

struct bar_counter {
    char text[BAR_TEXT_BYTES];
    enum style style;
};

/* All zeroes means no bars. */
struct bars {
    struct node_set nodes;      /* the nodes that have a bar */
    const char *extra_name;     /* label of BAR_EXTRA, or NULL if there is none */
    int64_t span_us;            /* time covered by a bar; at least a second */
    char title[BAR_TEXT_BYTES]; /* shown before the legend */
    struct bar_mark marks[BAR_MARKS_MAX];
    /* Returns the index in `marks` for a node's cell. */
    int (*choose_mark)(const struct view *view, uint8_t node, int64_t from_us, int64_t to_us,
                       int64_t now_us);
    const char *empty_reason[BARS_MAX]; /* shown instead of a bar; may be NULL */

    /* The counts beside the bars, and their total, shown in compare mode.  Either all or none are
     * "". */
    struct bar_counter counters[BARS_MAX], total;
};

int bars_count(const struct bars *self);
/* Draws the bars of the scene, under their legend if `rect` has a row for it. */
void bars_draw(const struct scene *scene, struct rect rect);
/* Draws the bar of one node, without its name and its count. */
void bars_draw_one(const struct scene *scene, uint8_t node, struct rect rect);
