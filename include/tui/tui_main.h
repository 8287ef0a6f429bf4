/* The commands of the dashboard.  They return the exit code. */
#pragma once

#include <stdio.h>

#include "tui/themes.h"
#include "tui/tui_options.h"

struct dashboard;

/* Runs `tui` or `replay`: checks for a terminal, reads the script and the user's files, and shows
 * one run after another until the user leaves.  Returns the exit code. */
int tui_main(const struct tui_options *options);
/* `snapshot TRACE`: one screen of a recorded run, without a terminal; what went wrong on `errors`.
 */
int tui_snapshot(const struct tui_options *options, enum picture_format format, FILE *out,
                 FILE *errors);

/* The one dashboard of the program, for a display that shows more than its cells. */
struct dashboard *tui_dashboard(void);
/* Restores the terminal, if the dashboard has it.  Async-signal-safe. */
void tui_restore_terminal(void);
