/* A strip is a row of text items.  The least important items are dropped when space is short. */
#pragma once

#include "core/base/text.h"
#include "tui/draw/style.h"

struct cells;
struct rect;

enum { STRIP_ITEMS_MAX = 24, STRIP_TEXT_BYTES = 100 };

struct strip_item {
    char text[STRIP_TEXT_BYTES];
    enum style style;
    /* When space is short, the lowest priority is dropped first.  Among equals, the last item is
     * dropped first. */
    int priority;
    bool is_right_aligned;
    int col, cols; /* set by strip_draw(); cols is 0 if the item was dropped */
};

struct strip {
    const char *separator;
    bool is_right_aligned; /* Copied to each new item.  Right-aligned items must be added last. */
    int count;
    struct strip_item item[STRIP_ITEMS_MAX];
};

/* Adds an item and returns its text buffer.  Empty items are not drawn. */
struct text strip_begin_item(struct strip *self, int priority, enum style style);
/* Adds an item, formatted as by text_appendf(). */
void strip_add(struct strip *self, int priority, enum style style, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Draws the items that fit, and stores each item's position. */
void strip_draw(struct strip *self, struct cells *cells, struct rect rect);
/* Draws the strip on a bar of this style, with the items of STYLE_WARN in reverse video. */
void strip_draw_bar(struct strip *self, struct cells *cells, struct rect rect, enum style style);
