/* One line of a log, split into its source, its time stamps and its message. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "logs/read/fact.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

enum {
    LOG_LINE_BYTES = 65536, /* longer lines are truncated */
    LOG_PADDING_BYTES = 32, /* after a line's NUL, so it can be read eight bytes at a time */
};

struct record_buffers {
    char message[LOG_LINE_BYTES + LOG_PADDING_BYTES];
    char pairs[2 * LOG_LINE_BYTES + LOG_PADDING_BYTES];
};

/* Large, but only touched as far as lines are long. */
struct line_buffers {
    char line[LOG_LINE_BYTES + LOG_PADDING_BYTES];
    char wrapped[LOG_LINE_BYTES + LOG_PADDING_BYTES]; /* the line inside a record or RFC 5424 */
    char text[4 * LOG_LINE_BYTES];
    struct record_buffers record;
};

enum line_kind {
    LINE_MESSAGE,
    LINE_TAIL_HEADER, /* tail's `==> a.log <==`: the following lines belong to this `file_label` */
    LINE_TOOL_MARKER, /* journalctl's `-- Boot … --`, grep's `--` */
};

/* A parsed line.  It points into the buffers, and is valid until the next line is read.  Absent
 * parts are empty. */
struct log_line {
    enum line_kind kind;
    struct slice file_label; /* the file or container named by grep, tail or kubectl */
    struct slice source;     /* as in `struct log` */
    struct timestamp timestamps[TIMESTAMPS_MAX]; /* the outermost first */
    int timestamp_count;
    struct slice text;           /* what patterns are matched against */
    size_t separator_offset;     /* offset of the `|` that replaces the stamp; SIZE_MAX: none */
    struct slice plain;          /* the original text, unless it is JSON */
    struct slice timestamp_text; /* the innermost stamp that is not in JSON */
    bool is_damaged;
    struct slice rest; /* another line that follows without a line break */
};

/* Copies a line (no NULs, at most LOG_LINE_BYTES) into the buffers, dropping colours, a byte order
 * mark and trailing blanks.  Its passwords are hidden, so that nothing made of it can show one. */
struct slice line_load(struct line_buffers *buffers, struct slice bytes, bool may_have_colors);

/* Parses a loaded line or a `rest` of it, which must not be empty.  `writer_keys` are the keys of
 * JSON that name the writer, as a list for slice_in_list(). */
void line_read(struct line_buffers *buffers, const char *writer_keys, struct slice line,
               struct log_line *out);

/* Where in `plain` another line starts in mid-word, or NULL.  Too slow to call for every line. */
const char *line_find_embedded(const struct log_line *self);

/* A readable excerpt that includes `match`, of at most FACT_TEXT_BYTES with the NUL. */
void line_excerpt(const struct log_line *self, struct slice match, char *out);
