/* Draws the chart of leadership periods. */
#pragma once

#include "logs/report/log_format.h"
#include "report/document.h"

/* Draws the leadership periods and their overlaps into the empty `timeline`, and adds it to `out`.
 * Does nothing if there are none. */
void chart_add(struct document *out, const struct log_formatter *formatter,
               struct timeline *timeline);
