/* Computes the screen layout. */
#include "tui/draw/layout.h"

#include "tui/draw/cells.h"

void layout_compute(int rows, int cols, uint8_t nodes, int lesson_rows, struct layout *out) {
    *out = (struct layout){ .rows_needed = nodes + 3 };
    out->is_too_small = rows < out->rows_needed || cols < LAYOUT_COLS_MIN;
    if (out->is_too_small)
        return;

    /* Rows [top, bottom) are still free.  The thresholds are cosmetic: the title appears if the
     * body keeps one spare row, and the timeline if it keeps six. */
    int top = 0, bottom = rows - 2;
    if (rows >= nodes + 5)
        out->title = (struct rect){ top++, 0, 1, cols };
    out->status = (struct rect){ top++, 0, 1, cols };
    out->message = (struct rect){ rows - 2, 0, 1, cols };
    out->footer = (struct rect){ rows - 1, 0, 1, cols };
    if (rows >= nodes + 11)
        out->timeline = (struct rect){ --bottom, 0, 1, cols };

    const int space = bottom - top - nodes;
    const int lesson = lesson_rows < space ? lesson_rows : space;
    out->lesson = (struct rect){ bottom - lesson, 0, lesson, cols };
    out->body = (struct rect){ top, 0, bottom - lesson - top, cols };
    out->has_borders = cols >= LAYOUT_BORDER_COLS_MIN && rows >= 30;
}
