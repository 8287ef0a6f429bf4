/* Parses a command line by the tables of its command. */
#pragma once

#include "base/error.h"
#include "commands/options.h"

/* Parses a command line; argv is permuted.  ERR_USAGE. */
enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info);
