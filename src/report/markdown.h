/* A report as GitHub's Markdown, for an issue or the summary of a job. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "report/document.h"

/* GitHub refuses an issue or a comment of more characters than this. */
enum { MARKDOWN_BYTES_MAX = 65536 };

/* Writes at most MARKDOWN_BYTES_MAX.  What is left out for that is said in its place.  Returns
 * false if memory runs out; the caller asks `out` for other errors. */
bool markdown_write(FILE *out, const struct document *document);
