/* The line on stderr that says how far a check has come.  There is one check at a time. */
#pragma once

#include <stdbool.h>

#include "bench/check/check.h"
#include "bench/explore/search.h"

/* Starts the clock; `check` is borrowed.  Returns whether progress is to be shown.
 *   into_log  also if stderr is no terminal, as a line every half minute */
bool progress_begin(const struct check *check, bool into_log);
/* For `progress` in struct search_limits.  Prints only if the last line is old enough. */
void progress_show(const struct search_stats *stats);
/* Erases the line from a terminal. */
void progress_end(void);
