/* The links of a scene, and the messages on them. */
#pragma once

#include "tui/pages/scene.h"

/* Draws the ring with its cuts.  A link that the open dialog would cut or restore is dashed, and
 * has a question mark. */
void main_ring_draw_links(const struct scene *self);
/* Draws the messages.  Call it after the texts, which they avoid, and before the panels. */
void main_ring_draw_messages(const struct scene *self);
