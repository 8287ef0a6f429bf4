/* Sheets of wrapped, scrolling text. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

enum { SHEET_COLS = 110 }; /* default width */

struct sheet {
    const char *title;
    struct rect outer;      /* with its frame */
    int margin, label_cols; /* columns before the labels, and for the labels */
    bool shrinks_to_fit;    /* no taller than its lines need */
    bool follows_end;       /* stays at the end until scrolled up */
    const char *highlight;  /* text to highlight, or NULL */
    struct short_text note; /* shown in the top right corner; "": the visible line range */
    int row;                /* of the next line; add 1 for an empty line */
    struct rect inner;      /* set by sheet_draw() */
    struct cells *cells;    /* set by sheet_draw(); NULL while lines are only counted */
};

/* Adds wrapped text after a label, or across the whole width if `label` is NULL. */
void sheet_add(struct sheet *self, enum style label_style, const char *label, enum style style,
               const char *text);
/* Adds a text across the whole width. */
static inline void sheet_add_line(struct sheet *self, enum style style, const char *text) {
    sheet_add(self, style, NULL, style, text);
}
/* Draws the frame and the lines of page->fill, for a page that positions its sheet itself.  Calls
 * `fill` twice: to count the lines, then to draw them. */
void sheet_draw(struct dashboard *d, const struct page *page, struct sheet *self);
