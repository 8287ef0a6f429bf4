/* Renders a report as GitHub Markdown, for an issue or a job summary. */
#pragma once

#include <stdio.h>

#include "report/document.h"

/* GitHub's size limit for an issue or a comment. */
enum { MARKDOWN_BYTES_MAX = 65536 };

/* Writes at most MARKDOWN_BYTES_MAX bytes, marking any omissions.  The caller checks `out` for
 * write errors. */
void markdown_write(FILE *out, const struct document *document);
