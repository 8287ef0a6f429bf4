/* Writes the cell grid as ANSI escape sequences, for screenshots and asciicast recordings. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/themes.h"

/* Writes the screen as coloured lines that `cat` can display.  NO_COLOR (no-color.org) disables
 * colours, here and in recordings. */
void ansi_write(const struct cells *cells, enum theme theme, FILE *out);

/* ---- recordings: asciicast version 2, https://docs.asciinema.org/manual/asciicast/v2/ ---- */

/* An asciicast recorder.  Too large for the stack.  To start, zero it and set `file`, which is
 * borrowed. */
struct asciicast {
    FILE *file;
    int write_errno;  /* of the first failed write, or 0 */
    int64_t start_us; /* real time of the first frame */

    /* Size, theme and cells of the last frame.  `rows` is 0 before the first frame. */
    int rows, cols;
    enum theme theme;
    struct cell cell[CELLS_ROWS_MAX][CELLS_COLS_MAX];

    char output[1 << 20]; /* large enough for any frame */
};

/* Records the changes since the last frame.  `now_us` must not decrease. */
void ansi_record_frame(struct asciicast *self, const struct cells *cells, enum theme theme,
                       int64_t now_us);
/* Records a marker with this label.  Does nothing before the first frame. */
void ansi_record_marker(const struct asciicast *self, const char *label, int64_t now_us);
