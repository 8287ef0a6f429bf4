/* The menus of scenarios and of elections. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu of the built-in scenarios and of those in the working directory. */
void menu_library(struct dashboard *d);
/* Opens the menu that restarts the ring with another election. */
void menu_elections(struct dashboard *d);
