/* Menus that choose a scenario, an election algorithm or a comparison cluster. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu of the built-in scenarios and of those in the working directory. */
void menu_open_examples(struct dashboard *d);
/* Opens the menu that restarts the cluster with another election algorithm. */
void menu_open_elections(struct dashboard *d);

/* Opens the menu of comparison clusters: the subject's catalog and, for a simulated cluster, the
 * quorum policies and example programs. */
void menu_open_comparison(struct dashboard *d);
