/* Opens a log reader with the built-in rules and any user-supplied rules. */
#pragma once

#include "core/base/error.h"
#include "runtime/io/builtin.h"

/* The built-in rule files, src/adapters/logs/NAME.logs.  Their names include the extension. */
extern const struct builtin log_rules[];
extern const int log_rule_count;

struct log_reader;

/* Creates a reader with the built-in rules and the rule files in `rule_paths` (the comma-separated
 * value of --rules, or NULL).  The caller closes *out, which is NULL on failure.  Returns ERR_USAGE
 * if a rule file is invalid or cannot be opened. */
enum err logs_load(struct log_reader **out, const char *rule_paths, struct err_info *info);
