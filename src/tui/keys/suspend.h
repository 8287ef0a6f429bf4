/* Gives the terminal back to the shell for a while. */
#pragma once

#include "tui/model/dashboard.h"

/* Stops the process, and returns when the shell continues it.  Nodes with clocks of their own are
 * paused meanwhile. */
void suspend_process(struct dashboard *d);
/* ^Z: suspends the process, or refuses if there is no terminal. */
void suspend_by_key(struct dashboard *d);
