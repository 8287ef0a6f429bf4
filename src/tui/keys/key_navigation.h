/* Key handlers that select a node, open and close pages, and quit. */
#pragma once

#include "tui/model/dashboard.h"

/* Selects a node by digit, by Tab or S-Tab, or by arrow direction. */
void key_select(struct dashboard *d);
/* Opens the page bound to the pressed key, or closes it if it is already open. */
void key_toggle_page(struct dashboard *d);
/* Closes the topmost overlay (a sheet or dialog).  If none is open, returns to the main page. */
void key_close(struct dashboard *d);
/* Quits the dashboard, if the display allows it. */
void key_quit(struct dashboard *d);
void key_redraw(struct dashboard *d);
