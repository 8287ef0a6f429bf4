/* Renders a report as a self-contained HTML file, without scripts. */
#pragma once

#include <stdio.h>

#include "report/document.h"
#include "runtime/io/builtin.h"

extern const struct builtin report_style[]; /* one element: the embedded report.css */

/* Writes the whole page.  The caller checks `out` for errors. */
void html_write(FILE *out, const struct document *document);
