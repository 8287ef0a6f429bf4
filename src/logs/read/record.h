/* Parses a record, which is a log line in JSON, into its message, its time and its other fields. */
#pragma once

#include "logs/read/line_limits.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

struct record_buffers {
    char message[LOG_LINE_BYTES + LOG_PADDING_BYTES];
    char pairs[2 * LOG_LINE_BYTES + LOG_PADDING_BYTES];
};

/* The slices point into the buffers or the line. */
struct record {
    bool has_timestamp;
    struct timestamp timestamp;
    struct slice message; /* unescaped */
    struct slice pairs;   /* everything else but the time: " key=value key=value" */
    bool is_wrapper;      /* the message is another program's line, as in Docker and journald */
    bool may_wrap; /* the key is "message" or "line", which both programs and collectors use */
    struct slice host, tag, pid; /* the writer, if the record names it */
    const char *end;             /* NULL: truncated or malformed */
};

/* Parses the record whose `{` is at `at`.  The line has at most LOG_LINE_BYTES, and ends with a NUL
 * and LOG_PADDING_BYTES of padding.  A truncated or malformed record yields the fields read so far.
 * `writer_keys` is as for line_parse(). */
void record_parse(const char *at, const char *writer_keys, struct record_buffers *buffers,
                  struct record *out);
