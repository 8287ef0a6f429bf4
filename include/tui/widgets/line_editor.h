/* A line of ASCII text with a cursor. */
#pragma once

#include <stddef.h>

#include "tui/draw/cells.h"
#include "tui/model/limits.h"

struct line_editor {
    char text[PROMPT_LINE_BYTES];
    int length, cursor;
};

/* Replaces the text, and puts the cursor at the end. */
void line_editor_set(struct line_editor *self, const char *text);
/* Replaces the characters from offset `from` up to the cursor with `text`.  Does nothing if the
 * result would not fit. */
void line_editor_replace(struct line_editor *self, int from, const char *text, size_t length);

enum { LINE_NO_ERROR = PROMPT_LINE_BYTES }; /* a position beyond every line */

/* Draws the line after the prompt character `glyph`.  Characters from offset error_at on get the
 * error style.  Returns the offset of the first visible byte. */
int line_editor_draw(const struct line_editor *self, char glyph, int error_at, struct rect rect,
                     struct cells *cells);
