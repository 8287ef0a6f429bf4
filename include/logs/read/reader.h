/* The reader: holds the rules and all inputs, and keeps the lines that match a rule.
 * After ERR_NO_MEMORY it can only be closed. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/error.h"

struct facts;
struct log_reader;

/* A reader without rules.  Returns NULL if memory runs out. */
struct log_reader *log_reader_open(void);

void log_reader_close(struct log_reader *self); /* NULL is allowed; frees its inputs, too */

/* Adds the rules of one system, replacing any with the same name.  The name is `path` without
 * folder and `.logs`; `text` is copied.  Only allowed before the first line is read or explained.
 * ERR_USAGE: "PATH:LINE:COLUMN: what is wrong". */
enum err log_reader_add_rules(struct log_reader *self, const char *path, const char *text,
                              size_t length, struct err_info *info);

/* Has it rules for the system of this name? */
bool log_reader_has_system(const struct log_reader *self, const char *system);

/* Call after reading.  ERR_TRACE: none of the inputs was a log. */
enum err log_reader_check(const struct log_reader *self, struct err_info *info);

/* Returns all that was read, possibly no logs at all, or NULL if memory runs out.  The result lives
 * as long as the reader.  Call it once, when all inputs have ended. */
const struct facts *log_reader_finish(struct log_reader *self);
