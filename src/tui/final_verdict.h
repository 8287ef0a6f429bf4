/* What the terminal shows after the dashboard is left: the verdict and the numbers of its run. */
#pragma once

#include <stdio.h>

#include "core/base/error.h"

struct dashboard;

/* Notes the verdict of the run, and of a second cluster beside it.  Call it before
 * the dashboard is closed and its nodes are stopped.  It replaces what was noted before. */
void final_verdict_capture(const struct dashboard *d);
/* Prints what was noted, if anything, and forgets it.  ERR_NO_MEMORY. */
enum err final_verdict_print(FILE *out);
