/* Renders a document as plain text for 80 columns.  Lines break only at blanks, so a word wider
 * than the line overflows.  Code is never wrapped, and timelines are omitted. */
#pragma once

#include <stdio.h>

#include "report/document.h"

enum { SHORT_REPORT_LINES_MAX = 40 }; /* for output that should fit on one screen */

/* Writes the document.  The caller checks `out` for errors. */
void terminal_write(const struct document *document, FILE *out);
/* Returns how many lines terminal_write() would write. */
int terminal_count_lines(const struct document *document);
