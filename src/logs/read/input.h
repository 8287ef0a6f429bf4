/* An input of a reader: a file whose bytes are fed as they come. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "logs/read/fact.h"

struct log_input;
struct log_reader;

/* Adds a log; the reader owns it.  `path` is copied.  Returns NULL if memory runs out. */
struct log_input *log_input_open(struct log_reader *self, const char *path);

/* Its next bytes, uncompressed, in pieces of any size.  A line counts once it is complete.
 * ERR_BUDGET: the logs would take too much memory.  ERR_NO_MEMORY. */
enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info);

/* Ends the input.  An unfinished last line counts too. */
enum err log_input_end(struct log_input *self, struct err_info *info);

/* How one line is understood, for `explain --line`. */
struct parsed_line_info {
    bool has_timestamp; /* it has a time; else `at`, `has_zone`, `has_year` and `zone_s` say nothing
                         */
    struct span at;     /* as in `struct fact` */
    bool has_zone, has_year; /* as in `struct log` */
    bool has_date;           /* else it is a time of day alone */
    int32_t zone_s;
    const char *source;       /* as in `struct log` */
    const char *text;         /* what patterns are matched against; valid until the next line */
    const struct fact *facts; /* one for each rule that counts, without its line; likewise */
    size_t fact_count;
};

/* Tells how one line would be understood, without adding it to the facts.  ERR_NO_MEMORY. */
enum err log_input_explain(struct log_reader *self, const char *line, struct parsed_line_info *out,
                           struct err_info *info);
