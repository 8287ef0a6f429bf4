/* The keys that select a node, open and close pages, and leave. */
#pragma once

#include "tui/model/dashboard.h"

/* Selects the node of a digit, the next or previous one (Tab, S-Tab), or the one that an arrow
 * points to. */
void key_select(struct dashboard *d);
/* Opens the page whose key this is; on that page itself, returns home. */
void key_page(struct dashboard *d);
/* Closes the topmost sheet or dialog, or else returns to the first page. */
void key_close(struct dashboard *d);
/* Ends the dashboard, if the display allows that. */
void key_quit(struct dashboard *d);
/* Makes the terminal draw every cell of the next frame. */
void key_redraw(struct dashboard *d);
