/* Job control: suspends the dashboard and returns the terminal to the shell. */
#pragma once

#include "tui/model/dashboard.h"

/* Stops the process and returns when it is continued.  Nodes that run on their own clocks are
 * paused while the process is stopped. */
void suspend_process(struct dashboard *d);
/* Handles ^Z: suspends the process, or shows an error if there is no terminal. */
void suspend_handle_key(struct dashboard *d);
