/* The dashboard's entry point. */
#pragma once

#include "tui/tui_options.h"

struct dashboard;

/* Runs the dashboard: checks for a terminal, reads the key script and the user's files, and shows
 * runs until the user quits.  Returns the exit code. */
int tui_main(const struct tui_options *options);

/* Returns the program's only dashboard, for a display that needs more than the cells. */
struct dashboard *tui_dashboard(void);
/* Restores the terminal if the dashboard is using it.  Async-signal-safe. */
void tui_restore_terminal(void);
