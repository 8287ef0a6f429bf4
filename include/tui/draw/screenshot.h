/* Saves the cell grid as a text, ANSI or SVG file. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/themes.h"

enum screenshot_format { SCREENSHOT_TEXT, SCREENSHOT_ANSI, SCREENSHOT_SVG };

void screenshot_write(const struct cells *cells, enum screenshot_format format, enum theme theme,
                      FILE *out);
/* Sets *out from the extension of `path` (.txt, .ans or .svg).  Returns false for any other
 * extension. */
bool screenshot_format_from_path(const char *path, enum screenshot_format *out);

/* A box-drawing character as an SVG path.  Font glyphs would leave gaps between rows. */
struct screenshot_stroke {
    uint32_t rune;
    int width_px;
    const char *path; /* relative to the top left corner of a 9 x 19 cell */
};
/* Returns the stroke that draws the box character `rune`, or NULL if `rune` is drawn as text. */
const struct screenshot_stroke *screenshot_find_stroke(uint32_t rune);
