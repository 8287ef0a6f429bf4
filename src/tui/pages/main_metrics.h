/* The metrics below a cluster: failover time, downtime, split brain and lost writes. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/pages/scene.h"

/* Draws the scene's metrics in `rect`, abbreviated if necessary.  Draws nothing before the first
 * command or non-zero metric. */
void main_metrics_draw(const struct scene *self, struct rect rect);
