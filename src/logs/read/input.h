/* One input of a log reader: a file whose bytes are fed incrementally. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "logs/read/fact.h"

struct log_input;
struct log_reader;

/* Adds an input, which the reader owns.  `path` is copied. */
struct log_input *log_input_open(struct log_reader *self, const char *path);

/* Feeds the next uncompressed bytes, in chunks of any size.  A line is parsed once it is complete.
 * Returns ERR_BUDGET if the logs would need too much memory. */
enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info);

/* Ends the input, parsing any unfinished last line. */
void log_input_end(struct log_input *self);

/* Returns why the input is not a log, as text that follows its name in a message, or NULL if it is
 * a log. */
const char *log_input_rejection(const struct log_input *self);

/* Records that the input may hold lines that were not read.  The arguments are as in `struct
 * unread_file`, and are copied. */
void log_input_add_unread(struct log_input *self, const char *reason, const char *recovery_command);

/* The parse result of one line, for `explain --line`. */
struct parsed_line_info {
    bool has_timestamp; /* if false, `at`, `has_zone`, `has_year` and `utc_offset_s` are unset */
    struct span at;     /* as in `struct fact` */
    bool has_zone, has_year;
    bool has_date; /* false for a bare time of day */
    int32_t utc_offset_s;
    const char *source; /* as in `struct log` */
    const char *text;   /* what patterns are matched against; valid until the next line */
    /* One per matching rule, with `line` unset; valid until the next line. */
    const struct fact *facts;
    size_t fact_count;
};

/* Parses and matches `line` without adding it to the reader's facts. */
void log_input_explain(struct log_reader *self, const char *line, struct parsed_line_info *out);
