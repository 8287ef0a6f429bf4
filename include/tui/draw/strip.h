/* A strip: one row of items, of which the least important are left out. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "tui/draw/style.h"

struct cells;
struct rect;

enum { STRIP_ITEMS_MAX = 24, STRIP_TEXT_BYTES = 100 };

struct strip_item {
    char text[STRIP_TEXT_BYTES];
    enum style style;
    int weight; /* the lightest item is left out first; of equal ones the last */
    bool is_right_aligned;
    int col, cols; /* set when it is drawn; cols is 0 if it was left out */
};

struct strip {
    const char *separator;
    bool is_right_aligned; /* items that are added from now on go to the right end; they must come
                              last */
    int count;
    struct strip_item item[STRIP_ITEMS_MAX];
};

/* Adds an item and returns its text, to be written.  Empty items are left out. */
struct text strip_begin(struct strip *self, int weight, enum style style);
/* Adds an item with this text, formatted as by text_addf(). */
void strip_add(struct strip *self, int weight, enum style style, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Draws the items that fit, and notes in each item where it went. */
void strip_draw(struct strip *self, struct cells *cells, struct rect rect);
/* Draws the strip on a bar of this style, with the items of STYLE_WARN in reverse video. */
void strip_draw_bar(struct strip *self, struct cells *cells, struct rect rect, enum style style);
