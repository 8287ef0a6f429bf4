/* The menu that chooses the second world. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the menu: of the subject's catalog, and beside a simulated cluster of quorums and
 * elections. */
void menu_worlds(struct dashboard *d);
