/* The rows around every page of logs. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* Draws the title, the status and the answer, in place of those of status.h. */
void logs_status_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
