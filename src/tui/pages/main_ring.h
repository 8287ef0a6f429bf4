/* The links of a scene, and the messages on them. */
#pragma once

#include "tui/pages/scene.h"

/* Draws the ring with its cuts. */
void main_ring_draw_links(const struct scene *self);
/* Draws the messages.  Call it after the texts, which they avoid, and before the panels. */
void main_ring_draw_messages(const struct scene *self);
