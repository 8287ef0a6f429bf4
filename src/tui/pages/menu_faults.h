/* The menu of the faults that have no key of their own.  They exist only in a terminal. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu of the faults and repairs that the selected node can have now. */
void menu_faults(struct dashboard *d);
