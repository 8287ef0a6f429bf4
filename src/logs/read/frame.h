/* Removes what Markdown, a terminal's frame or a table has put around a log line. */
#pragma once

#include <stdbool.h>

#include "logs/read/slice.h"

/* Rewrites the line from `at` to its NUL in place, and returns what is left, which ends with a NUL.
 * Sets *is_row if the line is a row of a table.  The cells of CSV are then separated by tabs. */
struct slice frame_remove(char *at, bool *is_row);

/* Returns the text of a row without the cells of one word at its end.  Cells are separated by a
 * tab, a bar, or several blanks. */
struct slice frame_without_last_cells(struct slice row);

/* Returns the cells at the beginning of a row that a viewer has put there to name the writer: a set
 * of labels, `{pod="db-0"}`, or single words of which one is a numbered name.  A tab stands before
 * each.  The result is empty if there are none.  The row ends with a NUL. */
struct slice frame_naming_cells(const char *row);

/* Is this cell of one word, with the tab before it, a line of a stack trace?  Such a line is
 * indented, or calls a function. */
bool frame_is_code(struct slice cell);

/* Returns the cells of one word at the beginning of a row, which ends with a NUL. */
struct slice frame_first_cells(const char *row, const char *programs);
