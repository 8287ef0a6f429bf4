/* The part of a file of rules that says why: blocks that each describe one cause.
 *
 *     cause slow-disk
 *         says    the disk of {me} took {long} to sync
 *         line    slow fdatasync...took={long}
 *         advice  Give the log a disk of its own.
 *
 * assets/manual/log-rules.md describes the language. */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"

/* Does this line begin a block, or belong to one? */
bool cause_rules_is_block_line(struct slice line);

/* Reads such a line, which ends with a NUL and lives as long as `file`.  ERR_USAGE: `message` says
 * what is wrong, and *wrong points there.  ERR_NO_MEMORY. */
enum err cause_rules_read(struct rule_file *file, struct slice line, int number,
                          const char **error_at, struct text *message);
