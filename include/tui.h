/* tui.h - the dashboard. */
#ifndef TUI_H
#define TUI_H

#include "commands.h"

/* ==== The commands of the dashboard; they return the exit code. */

/* `tui` and `replay`. */
int tui_main(const struct options *options);
/* `snapshot TRACE`: one screen of a recorded run, without a terminal; what went wrong on `talk`. */
int snapshot_main(const struct options *options, FILE *out, FILE *talk);
/* The table of keys, and the language of --keys, for help and the man page. */
void keys_list(struct manual *out);
void script_help(struct manual *out);
/* Restore the terminal, if the dashboard has it.  Async-signal-safe. */
void tui_restore_terminal(void);

#endif
