/* The rows above a page, and the answer below it. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"
#include "tui/pages/scene.h"

/* Draws the title row, if the layout has one. */
void status_draw_title(struct dashboard *d, const struct layout *layout, struct cells *cells);
/* Draws the status row and the row of the answer. */
void status_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
/* Draws in one row which of two worlds this is, and whether it is safe. */
void status_draw_cluster(const struct scene *self, struct rect rect);
