/* What the main() of the short program and that of the full one have in common. */
#pragma once

#include <stdbool.h>

/* Sets the version and the locale, and opens any standard stream that is closed.  Returns false if
 * that fails. */
bool start_process(void);
/* Parses the command line by `command_set`, runs the command, and returns the exit code. */
int start_command(int argc, char **argv);
