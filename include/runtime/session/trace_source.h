/* Reads a trace from a file or a pipe. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/io/lines.h"
#include "runtime/threads/cluster.h"

/* Do not copy or move an open source. */
struct trace_source {
    struct lines lines;
    struct trace_header header;
    bool has_verdict;
    struct trace_verdict verdict;
    int64_t last_t_us;
    uint64_t last_seq;
    bool is_nonblocking; /* set it to get ENGINE_IDLE instead of blocking on a pipe */
};

/* Opens a trace and reads its header.  Errors: ERR_READ, ERR_TRACE.  Nothing is left
 * open after an error. */
enum err trace_source_open(struct trace_source *self, const char *path, struct err_info *info);

/* Like trace_source_open(), for an open file from which no line has been consumed.  Takes ownership
 * of `file`. */
enum err trace_source_adopt(struct trace_source *self, struct lines file, struct err_info *info);

/* Reads the next event, validating the order of the lines.  At ENGINE_END, *err is ERR_TRUNCATED if
 * the verdict is missing. */
enum engine_status trace_source_next(struct trace_source *self, struct event *out, enum err *err,
                                     struct err_info *info);

/* Closes the file.  Safe on a closed source. */
void trace_source_close(struct trace_source *self);
