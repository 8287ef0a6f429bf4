/* Divides the screen into title, status, body, lesson, timeline, message and footer. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "tui/draw/cells.h"

enum { LAYOUT_COLS_MIN = 30, LAYOUT_BORDER_COLS_MIN = 100 };

/* Depends only on the screen size and the number of nodes, so that nothing moves under the
 * pointer. */
struct layout {
    bool is_too_small;
    int rows_needed;
    bool has_borders;                                     /* pages have space for frames */
    struct rect title, status, timeline, message, footer; /* rows == 0: hidden */
    struct rect body;                                     /* where the page draws */
    struct rect lesson;                                   /* a lesson's text, below the body */
};

/* Computes the layout.  Each node, the status, the message and the footer need one row.  On short
 * screens the timeline is dropped first, then the title.  A lesson gets up to `lesson_rows` of the
 * remaining rows. */
void layout_compute(int rows, int cols, uint8_t nodes, int lesson_rows, struct layout *out);
