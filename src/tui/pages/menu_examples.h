/* Menus that choose a scenario, an election algorithm or a comparison cluster. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu of the built-in scenarios and of those in the working directory. */
void menu_open_examples(struct dashboard *d);
/* Opens the menu that restarts the cluster with another election algorithm. */
void menu_open_elections(struct dashboard *d);

/* Opens the menu that chooses a second cluster to compare with.  It lists the built-in systems of
 * the same kind as the main cluster.  For a simulated cluster, it lists the quorum policies and
 * example programs. */
void menu_open_comparison(struct dashboard *d);
