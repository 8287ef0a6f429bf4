/* Lays out the Markdown of the manual as plain text of a given width. */
#pragma once

#include <stddef.h>

#include "base/text.h"
#include "io/manual.h"

/* Prints markdown[0, bytes), which consists of whole lines, within out->columns. */
void markdown_print(struct manual *out, const char *markdown, size_t bytes);

/* Adds a line of Markdown as plain text.  Code keeps its backticks, and a link to another page of
 * the manual becomes the command that shows it. */
void markdown_add_plain(struct text *out, const char *line);
