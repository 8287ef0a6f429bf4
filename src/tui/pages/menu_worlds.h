/* The menu that chooses the second world. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu: of real systems beside a real system, and else of quorums and elections. */
void menu_worlds(struct dashboard *d);
