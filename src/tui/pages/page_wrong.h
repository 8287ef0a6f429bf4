/* The search of the page "could this have gone wrong?". */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Lets "could this have gone wrong?" search for one turn of the loop.  False: it does not. */
bool wrong_continue(struct dashboard *d);
