/* The bars below the ring, in which a subject shows what each node has done lately. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/view.h"
#include "tui/draw/style.h"

struct rect;
struct scene;

enum { BAR_MARKS_MAX = 6, BAR_TEXT_BYTES = 80 };
enum { BAR_EXTRA = NODES_MAX, BARS_MAX }; /* in the place of a node: a bar below theirs */

/* What a cell of a bar can show. */
struct bar_mark {
    const char *glyph, *ascii; /* `ascii` may be NULL, for the usual stand-in */
    enum style style;
    const char *meaning; /* NULL: it is not in the legend */
};

struct bar_count {
    char text[BAR_TEXT_BYTES];
    enum style style;
};

/* If it is all zeroes, there are no bars. */
struct bars {
    struct node_set nodes;      /* that have one */
    const char *extra_name;     /* of BAR_EXTRA; NULL: there is none */
    int64_t span_us;            /* how much time each shows; at least a second */
    char title[BAR_TEXT_BYTES]; /* before the legend */
    struct bar_mark marks[BAR_MARKS_MAX];
    /* Returns the index in `marks` for a node's cell. */
    int (*mark)(const struct view *view, uint8_t node, int64_t from_us, int64_t to_us,
                int64_t now_us);
    const char *empty_reason[BARS_MAX]; /* in place of a bar; may be NULL */

    /* The counts beside the bars, and their total below one of two clusters; all or none are "". */
    struct bar_count count[BARS_MAX], total;
};

/* Returns how many there are. */
int bars_count(const struct bars *self);
/* Draws the bars of the scene, under their legend if `rect` has a row for it. */
void bars_draw(const struct scene *scene, struct rect rect);
/* Draws the bar of one node, without its name and its count. */
void bars_draw_one(const struct scene *scene, uint8_t node, struct rect rect);
