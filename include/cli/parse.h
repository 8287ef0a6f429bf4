/* Parses a command line using the command's option tables. */
#pragma once

#include "cli/options.h"
#include "core/base/error.h"

/* Parses a command line into *self, which borrows from argv.  Permutes argv and splits its strings
 * in place.  Returns ERR_USAGE with a message in *info if the line is invalid.  With --help or
 * --version, the rest may be incomplete. */
enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info);

/* Returns an option's value, else its row's default, else zeroes. */
struct option_value options_value(const struct options *self, const char *name);
