/* Parses a command line using the command's option tables. */
#pragma once

#include "cli/options.h"
#include "core/base/error.h"

/* Parses a command line into *self, which borrows from argv.  Permutes argv and splits its strings
 * in place.  Returns ERR_USAGE with a message in *info if the line is invalid.  If --help or
 * --version is given, the other arguments are not fully validated. */
enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info);

/* Returns the value of option `name`.  If the option was not given, returns its default_value, or a
 * zeroed struct if it has no default. */
struct option_value options_value(const struct options *self, const char *name);
