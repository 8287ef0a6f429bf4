/* Parses the blocks of a rule file.  Each block describes one known problem:
 *
 *     cause slow-disk
 *         message the disk of {me} took {long} to sync
 *         line    slow fdatasync...took={long}
 *         advice  Give the log a disk of its own.
 *
 * assets/manual/log-rules.md describes the language.
 */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/read/log_rules.h"
#include "logs/read/slice.h"

/* Returns true if `line` starts a block or belongs to one. */
bool cause_rules_is_block_line(struct slice line);

/* Parses one line of a block.  `line` must be NUL-terminated and live as long as `file`.  On a
 * syntax error, returns ERR_USAGE, appends the reason to `message` and points *error_at at the
 * error. */
enum err cause_rules_parse_line(struct rule_file *file, struct slice line, int line_no,
                                const char **error_at, struct text *message);
