/* Divides the screen into title, status, body, lesson, timeline, message and footer. */
#pragma once

#include <stdint.h>

#include "tui/draw/cells.h"

enum { LAYOUT_COLS_MIN = 30, LAYOUT_BORDER_COLS_MIN = 100 };

/* The layout depends only on the arguments of layout_compute(), so that nothing moves under the
 * mouse pointer. */
struct layout {
    bool is_too_small;
    int rows_needed;
    bool has_borders; /* the screen is large enough to draw borders around pages */
    struct rect title, status, timeline, message, footer; /* an area with 0 rows is hidden */
    struct rect body;                                     /* where the page draws */
    struct rect lesson;                                   /* a lesson's text, below the body */
};

/* Computes the layout.  Each node, the status, the message and the footer need one row.  On short
 * screens the timeline is dropped first, then the title.  A lesson gets up to `lesson_rows` of the
 * remaining rows. */
void layout_compute(int rows, int cols, uint8_t nodes, int lesson_rows, struct layout *out);
