/* The log reader: owns the rules and the inputs, and stores the lines that match a rule. */
#pragma once

#include <stddef.h>

#include "core/base/error.h"

struct facts;
struct log_reader;

/* Returns a reader without rules. */
struct log_reader *log_reader_open(void);

void log_reader_close(struct log_reader *self); /* also frees the inputs; NULL is allowed */

/* Adds the rules of one system, replacing any with the same name.  The name is `path` without its
 * directory and `.logs`.  `text` is copied.  Call only before the first line is read or explained.
 * On a syntax error, returns ERR_USAGE with the message "PATH:LINE:COLUMN: reason". */
enum err log_reader_add_rules(struct log_reader *self, const char *path, const char *text,
                              size_t length, struct err_info *info);

/* What the user says about the timestamps. */
struct log_time_request {
    const char *dates, *zones; /* the values of --dates and --zone, or NULL */
};

/* Call before the first line is read or explained.  Returns ERR_USAGE for an invalid value. */
enum err log_reader_set_times(struct log_reader *self, const struct log_time_request *request,
                              struct err_info *info);

/* Returns true if a rule file has the name or alias `system`. */
bool log_reader_has_system(const struct log_reader *self, const char *system);

/* Returns ERR_TRACE if none of the inputs was a log.  Call after reading. */
enum err log_reader_check_has_logs(const struct log_reader *self, struct err_info *info);

/* Prints on stderr each file that was not read in full, for when there is no report to name it. */
void log_reader_print_unread(const struct log_reader *self);

/* Returns the facts (the lines that matched a rule) of all inputs.  The
 * result may contain no logs, and lives as long as the reader.  Call once, after all inputs have
 * ended. */
const struct facts *log_reader_finish(struct log_reader *self);
