/* tui/draw/cast.h - what the screen shows over time, as an asciicast or a moving picture.
 *
 * The picture is that of tui/draw/film.h.  Of the asciicast, version 2 of the format: a line of
 * JSON with the size, then a line a frame: [seconds, "o", what a terminal is to print].  A frame
 * holds only the cells that have changed.  https://docs.asciinema.org/manual/asciicast/v2/
 */
#ifndef TUI_DRAW_CAST_H
#define TUI_DRAW_CAST_H

#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/draw/theme.h"

/* Frames closer together are left out: ten a second are enough to follow. */
enum { CAST_FRAME_US = 100000 };

/* Large, so keep it static. */
struct cast {
    FILE *file;
    bool moves;         /* a moving picture, written at the end */
    struct cells shown; /* of the last frame in the file; rows 0: none yet */
    struct cells held;  /* a frame left out so far; rows 0: none */
    int64_t held_us;
    enum theme theme; /* of the last frame given */
    enum depth depth;
    bool whole;                /* the next frame is drawn anew: other colours */
    int64_t start_us, last_us; /* real time of the first and the last frame in the file */
};

/* The file is owned from here on.
 *   moves  it becomes a moving picture */
void cast_begin(struct cast *self, FILE *file, bool moves);
/* A frame as it is shown at `now_us`, which never falls. */
void cast_frame(struct cast *self, const struct cells *cells, enum theme theme, enum depth depth,
                int64_t now_us);
/* The last frame goes out.  ERR_WRITE: not all of it could be written. */
enum err cast_close(struct cast *self, const char *path, struct err_info *info);

#endif
