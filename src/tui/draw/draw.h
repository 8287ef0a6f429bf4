/* Draws borders, bars, and wrapped or truncated text.  Positions and clipping are as in cells.h. */
#pragma once

#include <stdint.h>

#include "tui/draw/cells.h"
#include "tui/draw/style.h"

void draw_erase(struct cells *cells, struct rect rect);
enum border_shape { BORDER_TOP_LINE, BORDER_BOX, BORDER_HEAVY_BOX };

/* Draws a border with `title` on the left of its top line and right_title on the right.  Either may
 * be "".  Returns the interior. */
struct rect draw_border(struct cells *cells, struct rect rect, enum border_shape shape,
                        enum style style, const char *title, const char *right_title);
/* Draws a sheet, a bordered box over the page, after erasing its rows across the whole screen.
 * Returns the interior. */
struct rect draw_sheet(struct cells *cells, struct rect rect, const char *title,
                       const char *right_title);
/* Draws a bar of `cols` cells, filled to the fraction part / whole in half-cell steps.  The bar is
 * empty if whole <= 0. */
void draw_bar(struct cells *cells, struct rect clip, int row, int col, int cols, enum style style,
              int64_t part, int64_t whole);
/* Draws right-aligned text that ends before column `end`. */
void draw_text_right(struct cells *cells, struct rect clip, int row, int end, enum style style,
                     const char *text);
void draw_text_truncated(struct cells *cells, struct rect clip, int row, int col, int cols,
                         enum style style, const char *text);
/* Finds the first line of `text` that fits in `cols` columns, breaking at a space if possible.
 * Returns the line's length in bytes, and sets *rest to the next line. */
int draw_find_line_break(const char *text, int cols, const char **rest);
/* Returns the number of rows of the wrapped text; at least 1. */
int draw_wrapped_rows(const char *text, int cols);
/* Draws wrapped text from `row` on, with one-column margins, truncating the last row of `rect` if
 * needed.  Returns the next free row. */
int draw_wrapped_text(struct cells *cells, struct rect rect, int row, enum style style,
                      const char *text);
/* Returns the middle `cols` columns of `rect`, or all of it if it is narrower. */
struct rect draw_centred_rect(struct rect rect, int cols);

/* A cursor that flows unbreakable pieces of text into a rectangle. */
struct pen {
    struct cells *cells; /* NULL: only count rows */
    struct rect rect;
    int row, col;
};

/* Writes `piece`, on a new row if it does not fit, followed by `gap` blank columns. */
void pen_write(struct pen *self, enum style style, const char *piece, int gap);
/* Starts a new row, unless the current row is empty. */
static inline void pen_new_line(struct pen *self) {
    self->row += self->col > 0;
    self->col = 0;
}
