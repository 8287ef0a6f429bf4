/* A report as one HTML file.  It has no script, and refers to no other file. */
#pragma once

#include <stdio.h>

#include "report/document.h"
#include "runtime/io/builtin.h"

extern const struct builtin report_style[]; /* one row: report.css */

/* Writes the whole page.  The caller asks `out` for errors. */
void html_write(FILE *out, const struct document *document);
