/* The dashboard's entry point. */
#pragma once

#include "tui/tui_options.h"

struct dashboard;

/* Runs the dashboard: checks for a terminal, reads the --keys script and the user's configuration,
 * and shows runs until the user quits.  Returns the exit code. */
int tui_main(const struct tui_options *options);

/* Returns the process's only dashboard.  The browser front end reads more of it than the drawn
 * cells. */
struct dashboard *tui_dashboard(void);
/* Restores the terminal if the dashboard is using it.  Async-signal-safe. */
void tui_restore_terminal(void);
