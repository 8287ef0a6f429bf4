/* The title row, the status line and the message line. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/draw/strip.h"
#include "tui/model/dashboard.h"
#include "tui/pages/scene.h"

void status_draw_title(struct dashboard *d, const struct layout *layout, struct cells *cells);
void status_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
/* Draws a cluster's name and verdict in one row.  Used when two clusters are compared. */
void status_draw_cluster(const struct scene *self, struct rect rect);
/* Adds the status line's items about a cluster, other than the verdict. */
void status_add_cluster(const struct dashboard *d, const struct view *view, int64_t now_us,
                        struct strip *strip);
