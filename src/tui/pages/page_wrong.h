/* The search of the page "could this have gone wrong?". */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Lets the search of "could this have gone wrong?" run for one turn of the loop.  Returns true
 * if there is more to do. */
bool wrong_continue(struct dashboard *d);
