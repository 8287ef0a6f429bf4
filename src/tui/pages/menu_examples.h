/* The menus of scenarios, of elections and of second worlds. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu of the built-in scenarios and of those in the working directory. */
void menu_examples(struct dashboard *d);
/* Opens the menu that restarts the ring with another election. */
void menu_elections(struct dashboard *d);

/* Opens the menu of second worlds: the subject's catalog, and beside a simulated cluster the
 * quorums and elections. */
void menu_comparison(struct dashboard *d);
