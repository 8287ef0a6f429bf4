/* The four numbers below a cluster: failover time, downtime, split brain and lost writes. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/pages/scene.h"

/* Draws the numbers of the scene into the rows of `rect`, in brief if they do not fit otherwise. It
 * draws nothing until there has been a fault or some damage. */
void main_metrics_draw(const struct scene *self, struct rect rect);
