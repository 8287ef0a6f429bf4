/* Rewrites a text into rows, each of which is one log line.  See layout.h. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "logs/read/slice.h"

/* Takes a row without its line break.  `line_no`, from 1, is where it began in the text. */
typedef void row_sink(void *context, struct slice row, uint64_t line_no);

struct rows {
    row_sink *sink;
    void *context;
    struct text row;     /* the one that is being put together; what does not fit is cut off */
    const char *counted; /* a place in the text, at first its beginning, … */
    uint64_t line_no;    /* … and the number of its line */
};

/* Removes the first line from `text`, and stores it without its line break.  False: none is left.
 */
bool rows_next_line(struct slice *text, struct slice *line);

/* Appends to the current row. */
void rows_add(struct rows *self, struct slice text);

/* Hands the current row to the sink, and begins another.  `start` is where it began in the text,
 * and not before the start of the row before it. */
void rows_end(struct rows *self, const char *start);
