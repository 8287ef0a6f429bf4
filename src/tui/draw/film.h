/* tui/draw/film.h - a moving picture: frames as one SVG that plays by itself, over and over.
 *
 * It has no scripts, so it plays wherever a page may show a picture.  What stands somewhere for a
 * while is written once, with the times at which it is seen; what moves together shares them.  Who
 * wants nothing to move, and a viewer that knows no animation, get the last frame.
 */
#ifndef TUI_DRAW_FILM_H
#define TUI_DRAW_FILM_H

#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/draw/theme.h"

/* What comes after that is left out. */
enum {
    FILM_FRAMES_MAX = 6000, /* some ten minutes */
    FILM_PIECES_MAX = 1 << 16,
    FILM_SPANS_MAX = 1 << 18,
    FILM_CELLS_MAX = 1 << 20,
    FILM_REST_US = 4000000, /* the last frame is seen so long before all begins anew */
};

/* From this frame on, up to the frame `to`. */
struct film_span {
    struct film_span *next;
    int from, to;
};

/* Cells of one look at one place. */
struct film_piece {
    struct film_piece *next; /* of those with the same hash */
    struct film_span *first, *last;
    const struct cell *cell;
    int row, col, count;
};

/* Large, so keep it static; its pointers are into itself. */
struct film {
    int rows, cols; /* of the largest frame */
    int frames, pieces, spans, cells;
    int64_t at_us[FILM_FRAMES_MAX + 1];
    struct film_piece *bucket[FILM_PIECES_MAX];
    struct film_piece piece[FILM_PIECES_MAX];
    struct film_span span[FILM_SPANS_MAX];
    struct cell cell[FILM_CELLS_MAX];
};

/* self: all zero before the first.  now_us: real time, rising. */
void film_frame(struct film *self, const struct cells *cells, int64_t now_us);
/* All of it in these colours; at least one frame is there.  Afterwards it is of no use. */
void film_write(struct film *self, enum theme theme, enum depth depth, FILE *out);

#endif
