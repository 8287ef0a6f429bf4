/* Opens a reader with the built-in rules and the user's, and reads logs with it. */
#pragma once

#include "base/error.h"

struct log_reader;

/* Makes a reader with the built-in rules, and reads `count` (maybe 0) paths with it.
 *   out    the caller's to close; NULL after a failure
 *   rules  as --rules: more files of rules, separated by commas; or NULL
 * ERR_USAGE: bad rules, or a file cannot be opened.  ERR_TRACE: none of the paths is a log. */
enum err logs_load(struct log_reader **out, const char *rules, const char *const *paths, int count,
                   struct err_info *info);
