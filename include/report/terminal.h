/* A document as plain text for 80 columns.  Lines end only at blanks, so a longer word overflows.
 * Code is never wrapped, and timelines are left out. */
#pragma once

#include <stdio.h>

#include "report/document.h"

enum { SHORT_REPORT_LINES_MAX = 40 }; /* of an answer that is meant to be read at one glance */

/* Writes the document.  The caller asks `out` for errors. */
void terminal_write(const struct document *document, FILE *out);
/* Returns how many lines terminal_write() would write. */
int terminal_count_lines(const struct document *document);
