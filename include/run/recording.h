/* Reading a trace.  Log files are read as if they were a trace. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/error.h"
#include "base/text.h"
#include "io/lines.h"
#include "logs/report/to_events.h"
#include "run/options.h"
#include "threads/cluster.h"
#include "trace/event.h"
#include "trace/header.h"

/* Must not move while it is open. */
struct recording {
    struct lines lines; /* of logs only `path` and `line_no`, which counts events */
    struct trace_header header;
    bool has_verdict;
    struct trace_verdict verdict;
    int64_t t_us; /* of the last event, like seq */
    uint64_t seq;
    bool no_wait;  /* set it to get IDLE instead of waiting for a slow pipe */
    bool of_trace; /* it was opened as a trace, or that was tried */
    /* Of logs; all owned, and NULL for a trace. */
    struct log_reader *reader;
    struct analysis *analysis;
    struct log_recording *events;
    char name[NAME_BYTES];
};

/* Opens a trace and reads its header.  On ERR_READ, ERR_TRACE or ERR_NO_MEMORY nothing stays open.
 */
enum err recording_open(struct recording *self, const char *path, struct err_info *info);
/* The same of a command's operands: the first trace, or all logs.  Also ERR_USAGE. */
enum err recording_take(struct recording *self, const struct options *line, struct err_info *info);
/* The same for logs only, and only as far as their analysis; the second does the rest. */
enum err recording_take_logs(struct recording *self, const struct options *line,
                             struct err_info *info);
enum err recording_make_events(struct recording *self);
/* Checks the order of the lines.  At END *err is ERR_CUT_SHORT if the verdict is missing. */
enum engine_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                  struct err_info *info);
void recording_close(struct recording *self);

/* Is this a regular file with a trace? */
bool recording_is_trace(const char *path);
/* "12.345 s"; of logs "2026-12-23 22:03:11.4 UTC". */
void recording_add_time(const struct trace_header *header, int64_t t_us, struct text *out);
/* at_us, or with a note on `out` last_us if the recording ends earlier. */
int64_t recording_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                        const char *command, FILE *out);
