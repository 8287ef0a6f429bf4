/* From the options of `check` to what is checked. */
#pragma once

#include "bench/check/check.h"
#include "cli/options.h"
#include "core/base/error.h"

#define DEFAULT_MEMORY_GIB 4
#define DEFAULT_TELLS 3

/* Fills in the defaults, which differ for programs.  *self borrows from the command line.
 * ERR_USAGE: the nodes are programs, and an option is only about the built-in election. */
enum err check_request_read(struct check_request *self, const struct options *options,
                            struct err_info *info);
