/* Draws the ring's links and the messages on them. */
#pragma once

#include "tui/pages/scene.h"

/* Draws the links and their cuts.  A link that the open dialog would change is dashed, with a
 * question mark. */
void main_ring_draw_links(const struct scene *self);
/* Draws the messages in flight.  Call it after drawing the text, which the messages avoid, and
 * before drawing the node panels. */
void main_ring_draw_messages(const struct scene *self);
