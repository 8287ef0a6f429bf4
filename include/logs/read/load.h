/* Opens a reader with the built-in rules and the user's. */
#pragma once

#include "core/base/error.h"
#include "runtime/io/builtin.h"

/* The built-in rules, src/adapters/logs/NAME.logs.  Their names keep that ending. */
extern const struct builtin log_rules[];
extern const int log_rule_count;

struct log_reader;

/* Makes a reader with the built-in rules.
 *   out    the caller's to close; NULL after a failure
 *   rules  as --rules: more files of rules, separated by commas; or NULL
 * ERR_USAGE: bad rules, or a file cannot be opened. */
enum err logs_load(struct log_reader **out, const char *rules, struct err_info *info);
