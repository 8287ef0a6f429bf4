/* Sheets of wrapped, scrolling text. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

enum { SHEET_COLS = 110 }; /* the usual width, if there is space */

struct sheet {
    const char *title;
    struct rect outer;      /* with its frame */
    int margin, label_cols; /* columns left of the labels, and for them */
    bool shrinks;           /* it is no higher than its lines need */
    bool follows_end;       /* it shows its end until it is scrolled up */
    const char *highlight;  /* text to mark wherever it occurs; NULL: none */
    struct short_text note; /* for the upper right corner; "": which lines are shown */
    int row;                /* of the next line; add 1 for an empty line */
    struct rect inner;      /* set by sheet_draw(), as is ... */
    struct cells *cells;    /* ... this; NULL while the lines are only counted */
};

/* Adds a text behind a label; label NULL: across the whole width. */
void sheet_add(struct sheet *self, enum style label_style, const char *label, enum style style,
               const char *text);
/* Adds a text across the whole width. */
static inline void sheet_line(struct sheet *self, enum style style, const char *text) {
    sheet_add(self, style, NULL, style, text);
}
/* For a page that places its sheet itself: draws the frame, and the lines of its `fill`.  That is
 * called twice: first to count the lines, and then to draw them. */
void sheet_draw(struct dashboard *d, const struct page *page, struct sheet *self);
