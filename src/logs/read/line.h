/* Splits one log line into its source (the host or container named in a prefix), its timestamps and
 * its message. */
#pragma once

#include <stddef.h>

#include "logs/read/fact.h"
#include "logs/read/label.h"
#include "logs/read/line_limits.h"
#include "logs/read/record.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

/* Large, but only the used part is ever touched. */
struct line_buffers {
    char line[LOG_LINE_BYTES + LOG_PADDING_BYTES];
    /* The inner line of a JSON record or an RFC 5424 message. */
    char wrapped[LOG_LINE_BYTES + LOG_PADDING_BYTES];
    char text[4 * LOG_LINE_BYTES];
    struct record_buffers record;
    bool is_not_utf8; /* set if a line has an invalid byte, and never cleared here */
};

enum line_kind {
    LINE_MESSAGE,
    /* tail's `==> a.log <==`, which sets the `file_label` of the following lines. */
    LINE_TAIL_HEADER,
    LINE_TOOL_MARKER, /* journalctl's `-- Boot … --`, grep's `--` */
};

/* A parsed line.  It points into the buffers, and is valid until the next line is read.  Absent
 * parts are empty. */
struct log_line {
    enum line_kind kind;
    struct slice file_label; /* the file or container named by grep, tail or kubectl */
    struct slice source;     /* as in `struct log` */
    struct label label;      /* only before a timestamp or a record */
    struct slice tag, pid;   /* from syslog's TAG[PID]: */
    /* A line has several if a collector such as journald prefixed its own.  The collector's comes
     * first. */
    struct timestamp timestamps[TIMESTAMPS_MAX];
    int timestamp_count;
    struct slice text; /* what patterns are matched against */
    /* Offset in `text` of the `|` that replaces the timestamp, or SIZE_MAX if there is none. */
    size_t separator_offset;
    struct slice plain;          /* the original text; empty if the line is JSON */
    struct slice timestamp_text; /* the last timestamp that is not inside JSON */
    const char *damage;          /* what is wrong with it, as in "line 7 is truncated", or NULL */
    struct slice rest;           /* another line that follows without a line break */
};

/* Copies a line (no NULs, at most LOG_LINE_BYTES) into `buffers`, without trailing blanks and what
 * paste.h removes.  Masks passwords, so that no derived text can leak one.  may_be_special is false
 * if paste_has_special_bytes() is known to be. */
struct slice line_load(struct line_buffers *buffers, struct slice bytes, bool may_be_special);

/* Parses a non-empty line from line_load(), or the `rest` of a parsed line.  `writer_keys` lists
 * the JSON keys whose value names the node that wrote the line, in the format of
 * slice_in_list(). */
void line_parse(struct line_buffers *buffers, const char *writer_keys, struct slice line,
                struct log_line *out);

/* Returns the position in self->plain where a second log line starts in the middle of a word, or
 * NULL.  Too slow to call for every line. */
const char *line_find_embedded(const struct log_line *self);

/* Returns the word after the timestamp if the line is PostgreSQL's, which always writes a zone
 * there.  Too slow to call for every line. */
struct slice line_find_postgres_zone(const struct log_line *self);

/* Returns the process that wrote the line.  Interns its name in `names`. */
struct log_process line_process(const struct log_line *self, struct pool *names);

/* Writes an excerpt that includes `match` to `out`, at most FACT_TEXT_BYTES including the NUL. */
void line_write_excerpt(const struct log_line *self, struct slice match, char *out);
