/* Startup code shared by the minimal and the full build. */
#pragma once

/* Sets the version and the locale, and opens /dev/null on any standard stream that is closed.
 * Returns false if that fails. */
bool start_init_process(void);
/* Parses the command line using `command_set`, runs the command, and returns the exit code. */
int start_run_command(int argc, char **argv);
