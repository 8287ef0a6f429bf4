/* The menu of branches. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu; on a detour from a lesson it refuses. */
void menu_branches(struct dashboard *d);
