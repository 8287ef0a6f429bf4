/* Finds scripts that cannot run because of how or where they were saved.  The errors of the kernel
 * and the shell would not name the cause. */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"

/* Returns the shell command that the user gave as one argument.  If that is only the path of a
 * file, returns it quoted in `buffer`, so that a space or an apostrophe in it is no syntax. */
const char *script_quote_if_path(const char *command, struct text *buffer);

/* Checks the file that the first word of a shell command names, or the second word after a shell or
 * Python.  Returns ERR_USAGE if its line ends, a byte order mark or its encoding keep it from
 * running.  A missing file is no error here. */
enum err script_check_command(const char *command, struct err_info *info);
