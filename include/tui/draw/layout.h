/* The rows around a page. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "tui/draw/cells.h"

enum { LAYOUT_COLS_MIN = 30, LAYOUT_BOXED_COLS = 100 };

/* It depends on the size and the number of nodes only, so nothing moves under the cursor. */
struct layout {
    bool is_too_small;
    int rows_needed;
    bool is_boxed;                                        /* pages have space for frames */
    struct rect title, status, timeline, message, footer; /* no rows: not shown */
    struct rect body;                                     /* where the page draws */
    struct rect lesson;                                   /* a lesson's text, below the body */
};

/* Divides the screen.  Each node needs a row, and so do the status, the message and the footer.  As
 * the screen gets lower, first the timeline is left out, then the title.  A lesson's text gets as
 * many of `lesson_rows` as the nodes leave free. */
void layout_compute(int rows, int cols, uint8_t nodes, int lesson_rows, struct layout *out);
