/* The picture of who led when. */
#pragma once

#include "logs/report/log_format.h"
#include "report/document.h"

/* Draws the leads and their overlaps into an empty timeline, and adds that, if there is a lead. */
void chart_add(struct document *out, const struct log_formatter *formatter,
               struct timeline *timeline);
