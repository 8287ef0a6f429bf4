/* Parses a command line by the tables of its command. */
#pragma once

#include "cli/options.h"
#include "core/base/error.h"

/* Parses a command line into *self, which borrows from argv; argv is permuted and split.  Returns
 * ERR_USAGE, with a message in *info, if the line is not valid.  With --help or --version the rest
 * need not be complete. */
enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info);

/* The value of an option: as it was given, or else the `preset` of its row, or else zeroes. */
struct option_value options_value(const struct options *self, const char *name);
