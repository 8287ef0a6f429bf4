/* The commands of the dashboard. */
#pragma once

#include <stdio.h>

#include "io/manual.h"
#include "run/options.h"

/* The i-th word of --view; NULL: no more. */
const char *view_name(int i);

/* ==== The commands of the dashboard; they return the exit code. */

/* `tui` and `replay`. */
int tui_main(const struct options *options);
/* `snapshot TRACE`: one screen of a recorded run, without a terminal; what went wrong on `errors`.
 */
int snapshot_main(const struct options *options, FILE *out, FILE *errors);
/* The table of keys, and the language of --keys, for help and the man page. */
void keys_list(struct manual *out);
void script_help(struct manual *out);
/* Restore the terminal, if the dashboard has it.  Async-signal-safe. */
void tui_restore_terminal(void);
