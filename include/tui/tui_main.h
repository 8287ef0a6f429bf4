/* The entry to the dashboard. */
#pragma once

#include "tui/tui_options.h"

struct dashboard;

/* Runs the dashboard: checks for a terminal, reads the script and the user's files, and shows
 * one run after another until the user leaves.  Returns the exit code. */
int tui_main(const struct tui_options *options);

/* The one dashboard of the program, for a display that shows more than its cells. */
struct dashboard *tui_dashboard(void);
/* Restores the terminal, if the dashboard has it.  Async-signal-safe. */
void tui_restore_terminal(void);
