/* The whole screen: the open pages, and the rows around them. */
#pragma once

#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* Computes the layout for the current screen size. */
void screen_compute_layout(const struct dashboard *d, struct layout *out);
/* Draws everything into d->cells, at d->rows x d->cols; any size from 1x1 works. */
void screen_draw(struct dashboard *d);
