/* Builds the help text of an option or setting for --help, the man page, completions and errors.
 * Defaults are formatted from the values that the code uses. */
#pragma once

#include "cli/option_row.h"
#include "cli/subcommands.h"
#include "core/base/text.h"

enum { OPTION_HELP_BYTES = 500 };

/* Appends row->help and the option's default.  If row->help is NULL, the allowed values take its
 * place.  For a setting, the default is the one that `command` uses.  If `command` is NULL, appends
 * the general default and each command's override. */
void option_help_append(const struct subcommand *command, const struct option_row *row,
                        struct text *out);
