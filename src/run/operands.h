/* The operands of a command are a trace (trace_file.c) or log files (log_operands.c). */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "io/lines.h"
#include "logs/analyse/analysis.h"
#include "run/engine.h"
#include "run/options.h"
#include "run/recording.h"
#include "threads/cluster.h"
#include "trace/event.h"
#include "trace/header.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
enum { LINE_MAX_BYTES = 1 << 20 }; /* ours are shorter; a later version may write more */

enum content {
    CONTENT_TRACE,
    CONTENT_OTHER,   /* a log, if anything */
    CONTENT_NOTHING, /* empty, or unreadable */
};

/* Opens the file and looks at two lines, as the first may be damaged.  The caller closes it. */
enum err operands_peek(struct lines *file, const char *path, enum content *out,
                       struct err_info *info);
/* Finds an operand that is a trace (*trace), or else reads all as logs and opens their analysis.
 *   empty_is_trace  if all are empty or missing, the first is taken for a trace */
enum err operands_read(struct recording *self, const struct options *line, bool empty_is_trace,
                       const char **trace, struct err_info *info);

/* Of a trace whose `lines` are open already. */
enum err recording_read_header(struct recording *self, struct err_info *info);

struct analysis_options recording_options(const struct options *line);
/* The name of operand `number` (from 1): its path, "stdin", or for /dev/fd/63 "pipe2" in *out. */
const char *recording_name_pipe(const char *path, int number, struct text *out);

/* The parts of operands_read(), recording_next() and recording_close() that are for logs. */
enum err operands_read_logs(struct recording *self, const struct options *line, const char **trace,
                            struct err_info *info);
bool operands_next_logged(struct recording *self, struct event *out);
void operands_close_logs(struct recording *self);

/* Logs that grow (--follow).  Errors as logs_read() and feeds_open(). */
enum err follow_open(struct engine *engine, const struct options *line,
                     struct trace_header *header);
void follow_close(struct follow *self);
enum engine_answer follow_next(struct engine *engine, struct event *out);
int64_t follow_now_us(const struct follow *self);
