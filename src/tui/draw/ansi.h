/* The grid of cells as escape sequences, and recordings of them. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/themes.h"

/* The screen as coloured lines, for `cat`.  Here and in recordings, NO_COLOR (no-color.org) leaves
 * the colours out. */
void ansi_write(const struct cells *cells, enum theme theme, FILE *out);

/* ---- recordings: asciicast version 2, https://docs.asciinema.org/manual/asciicast/v2/ ---- */

/* It is too large for the stack.  To begin, zero it and set `file`, which is borrowed. */
struct asciicast {
    FILE *file;
    int64_t start_us; /* real time of the first frame */

    /* The last frame; it has no rows before the first. */
    int rows, cols;
    enum theme theme;
    struct cell cell[CELLS_ROWS_MAX][CELLS_COLS_MAX];

    char output[1 << 20]; /* room for the sequences of any frame */
};

/* Records what has changed.  `now_us` never decreases. */
void ansi_cast_frame(struct asciicast *self, const struct cells *cells, enum theme theme,
                     int64_t now_us);
/* Records a marker with this label.  Does nothing before the first frame. */
void ansi_cast_marker(const struct asciicast *self, const char *label, int64_t now_us);
