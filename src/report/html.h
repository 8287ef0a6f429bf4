/* A report as one HTML file.  It has no script, and refers to no other file. */
#pragma once

#include <stdio.h>

#include "report/document.h"

/* Writes the whole page.  The caller asks `out` for errors. */
void html_write(FILE *out, const struct document *document);
