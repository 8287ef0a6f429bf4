/* A sheet is a bordered overlay of wrapped, scrolling text. */
#pragma once

#include <stddef.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

enum { SHEET_COLS = 110 }; /* default width */

struct sheet {
    const char *title;
    struct rect outer;      /* including the border */
    int margin, label_cols; /* width of the left margin and of the label column */
    bool shrinks_to_fit;
    bool follows_end;      /* stays at the end until scrolled up */
    const char *highlight; /* text to highlight, or NULL */
    /* Shown in the top right corner; if "", the visible line range is shown. */
    struct short_text note;
    int row;             /* row of the next line; increment it to leave an empty line */
    struct rect inner;   /* set by sheet_draw() */
    struct cells *cells; /* set by sheet_draw(); NULL while lines are only counted */
};

/* Adds wrapped text after a label, or across the whole width if `label` is NULL. */
void sheet_add(struct sheet *self, enum style label_style, const char *label, enum style style,
               const char *text);
static inline void sheet_add_line(struct sheet *self, enum style style, const char *text) {
    sheet_add(self, style, NULL, style, text);
}
/* Draws the border and the lines of page->fill, for a page that positions its sheet itself.  Calls
 * `fill` twice: to count the lines, then to draw them. */
void sheet_draw(struct dashboard *d, const struct page *page, struct sheet *self);
