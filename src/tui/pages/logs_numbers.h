/* The four numbers of log files, as `outage` prints them. */
#pragma once

#include "trace/summary.h"
#include "tui/draw/cells.h"

struct dashboard;

/* Returns the numbers of the whole logs.  They are valid until the next call. */
const struct summary *logs_numbers(const struct dashboard *d);
/* Draws the numbers of the whole logs into one row, whichever moment is shown. */
void logs_numbers_draw(const struct dashboard *d, struct rect rect, struct cells *cells);
