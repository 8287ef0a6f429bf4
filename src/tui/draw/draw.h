/* Frames, bars and texts that fit.  Positions and clipping are those of cells.h. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "tui/draw/cells.h"
#include "tui/draw/style.h"

/* Fills the rectangle with blanks. */
void draw_erase(struct cells *cells, struct rect rect);
enum frame_shape { FRAME_TOP_LINE, FRAME_BOX };

/* A frame whose top line holds `title` and `right` (both may be "").  Returns the inside. */
struct rect draw_frame(struct cells *cells, struct rect rect, enum frame_shape shape,
                       enum style style, const char *title, const char *right);
/* A framed sheet on top of a page; its rows are erased across the whole screen first. */
struct rect draw_sheet(struct cells *cells, struct rect rect, const char *title, const char *right);
/* A bar of `cols` cells, filled to part/whole in steps of half a cell; empty if whole <= 0. */
void draw_bar(struct cells *cells, struct rect clip, int row, int col, int cols, enum style style,
              int64_t part, int64_t whole);
/* A text that ends before column `end`. */
void draw_text_right(struct cells *cells, struct rect clip, int row, int end, enum style style,
                     const char *text);
/* A text of at most `cols` columns; a longer one ends with an ellipsis. */
void draw_text_truncated(struct cells *cells, struct rect clip, int row, int col, int cols,
                         enum style style, const char *text);
/* Wraps at a blank if there is one.  Returns the bytes of the first line; *rest is the next. */
int draw_wrap(const char *text, int cols, const char **rest);
/* The rows that a wrapped text takes; at least 1. */
int draw_wrapped_rows(const char *text, int cols);
/* A wrapped text from `row` on, with a margin of one column on each side.  The last row of `rect`
 * is cut if needed.  Returns the next free row. */
int draw_lines(struct cells *cells, struct rect rect, int row, enum style style, const char *text);
/* The middle `cols` columns of a rectangle, or all of it. */
struct rect draw_narrowed(struct rect rect, int cols);

/* A pen fills a rectangle with pieces of text that are never broken. */
struct pen {
    struct cells *cells; /* NULL: only count rows */
    struct rect rect;
    int row, col;
};

/* Starts a new row if the piece does not fit into this one, and leaves `gap` columns behind it. */
void pen_write(struct pen *self, enum style style, const char *piece, int gap);
/* Starts a new row, unless this one is empty. */
static inline void pen_break(struct pen *self) {
    self->row += self->col > 0;
    self->col = 0;
}
