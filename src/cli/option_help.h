/* What help says about an option or a setting.  Its default is printed from the value that the
 * code uses, for --help, the man page, completions and errors alike. */
#pragma once

#include "cli/option_row.h"
#include "cli/subcommands.h"
#include "core/base/text.h"

enum { OPTION_HELP_BYTES = 500 };

/* Adds the help of a row, or its words if it has none, and its default.  The default of a setting
 * is the one in `command`; with NULL it is the usual one, and then those of commands that differ.
 */
void option_help_add(const struct subcommand *command, const struct option_row *row,
                     struct text *out);
