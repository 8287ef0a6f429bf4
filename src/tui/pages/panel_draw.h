/* Draws the node panels, the boxes on the ring that show each node's state. */
#pragma once

#include <stdint.h>

#include "tui/draw/cells.h"
#include "tui/pages/scene.h"

/* Draws a node as a panel at its place on the ring. */
void panel_draw(const struct scene *self, uint8_t node);
/* Draws a node in one row, for screens too small for the ring. */
void panel_draw_row(const struct scene *self, uint8_t node, struct rect rect);
