/* The four numbers of log files, as `outage` prints them. */
#pragma once

#include "tui/draw/cells.h"

struct dashboard;

/* Draws the numbers of the whole logs into one row, whichever moment is shown. */
void logs_numbers_draw(const struct dashboard *d, struct rect rect, struct cells *cells);
