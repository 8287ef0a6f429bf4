/* tui/draw/layout.h - the lines around every page, and what they leave to it.
 *
 * Pure; depends on the size and the number of nodes only, never on what happens, so that nothing
 * ever moves under the cursor.  What does not fit gives way in steps: the timeline, the title;
 * below nodes+3 rows or 30 columns nothing but a note that says so.
 */
#ifndef TUI_DRAW_LAYOUT_H
#define TUI_DRAW_LAYOUT_H

#include "base.h"
#include "tui/draw/cells.h"

enum {
    LAYOUT_COLS_MIN = 30,
    LAYOUT_BOXED_COLS = 100, /* from here on, and with rows enough, pages are framed */
};

struct layout {
    bool too_small;
    int rows_needed, cols_needed; /* the least that is not too small */
    bool boxed;                   /* frames all round; else only a heading */
    /* Of no rows when not shown. */
    struct rect title, status, timeline, message, footer;
    struct rect body;   /* what pages draw in */
    struct rect reader; /* below it, while there is something to read */
};

/* reader_rows: wanted for text; there are as many as the nodes leave room for */
void layout_compute(int rows, int cols, uint8_t nodes, int reader_rows, struct layout *out);

#endif
