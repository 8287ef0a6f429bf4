/* Draws the whole screen: the open pages, the title, the status lines, the timeline and the
 * footer. */
#pragma once

#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

void screen_compute_layout(const struct dashboard *d, struct layout *out);
/* Draws everything into d->cells, at d->rows x d->cols; any size from 1x1 works. */
void screen_draw(struct dashboard *d);
