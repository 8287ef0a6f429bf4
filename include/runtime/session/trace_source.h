/* Reading a trace. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/io/lines.h"
#include "runtime/threads/cluster.h"

/* Must not move while it is open. */
struct trace_source {
    struct lines lines;
    struct trace_header header;
    bool has_verdict;
    struct trace_verdict verdict;
    int64_t t_us; /* of the last event, like seq */
    uint64_t seq;
    bool is_nonblocking; /* set it to get IDLE instead of waiting for a slow pipe */
};

/* Opens a trace and reads its header.  On ERR_READ, ERR_TRACE or ERR_NO_MEMORY nothing stays open.
 */
enum err trace_source_open(struct trace_source *self, const char *path, struct err_info *info);

/* Does the same with a file that is open, and of which no line has been taken.  The source owns it
 * from then on. */
enum err trace_source_adopt(struct trace_source *self, struct lines file, struct err_info *info);

/* Takes the next event, and checks the order of a trace's lines.  At ENGINE_END, *err is
 * ERR_TRUNCATED if the verdict is missing. */
enum engine_status trace_source_next(struct trace_source *self, struct event *out, enum err *err,
                                     struct err_info *info);

/* Closes the file.  Harmless on a source that is closed already. */
void trace_source_close(struct trace_source *self);
