/* What people type before they have read the help: `ringleader redis`, `ringleader fuzz`, --json.
 */
#pragma once

#include "base/error.h"

/* Rewrites a command line whose meaning is clear into the one that options_parse() takes, and says
 * on stderr how it was understood.  A line that is valid as it stands is left alone.  The new *argv
 * has static storage and borrows words from the old one.  Returns ERR_USAGE, with advice in *info,
 * for a guess that needs another command. */
enum err guess_command_line(int *argc, char ***argv, struct err_info *info);
