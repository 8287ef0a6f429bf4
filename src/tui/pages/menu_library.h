/* The menus of scenarios and of elections. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu of the built-in scenarios and of those in the working directory. */
void key_library(struct dashboard *d);
/* Opens the menu that restarts the ring with another election. */
void key_elections(struct dashboard *d);
