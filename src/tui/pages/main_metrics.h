/* The metrics below a cluster: failover time, downtime, split brain and lost writes. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/pages/scene.h"

/* Draws the metrics of the scene's cluster in `rect`, abbreviated if necessary.  Draws nothing
 * until a command was issued or a metric is non-zero. */
void main_metrics_draw(const struct scene *self, struct rect rect);
