/* The grid of cells as a file: text, ANSI or SVG. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/themes.h"

enum screenshot_format { SCREENSHOT_TEXT, SCREENSHOT_ANSI, SCREENSHOT_SVG };

/* Writes the screen to `out`. */
void screenshot_write(const struct cells *cells, enum screenshot_format format, enum theme theme,
                      FILE *out);
/* The format that a file name's .txt, .ans or .svg stands for; false for other names. */
bool screenshot_format(const char *path, enum screenshot_format *out);

/* A box-drawing character as lines.  Those of a font leave gaps between the rows. */
struct screenshot_stroke {
    uint32_t rune;
    int width;
    const char *path; /* SVG, from the top left corner of a cell of 9 x 19 */
};
/* Returns the SVG path that draws this box character, or NULL if it is drawn as text. */
const struct screenshot_stroke *screenshot_stroke(uint32_t rune);
