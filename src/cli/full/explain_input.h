/* The input of `explain`: traces, saved results or log files, detected by content. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "campaign/results.h"
#include "campaign/shards.h"
#include "core/base/error.h"
#include "logs/analysis/analysis.h"
#include "runtime/io/lines.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/buffer.h"

/* All pointers are borrowed. */
struct explain_request {
    char *const *paths; /* files, directories or pipes; - is stdin */
    int path_count;     /* at least 1 */

    /* Only for logs. */
    const char *rules; /* user-defined rule files, or NULL */
    struct analysis_options analysis;
};

/* Only one of the three groups of members is in use: traces, results or logs. */
struct explain_input {
    bool has_traces;
    struct buffer trace_paths; /* NUL-terminated paths */
    size_t next_offset;        /* offset of the next path in `trace_paths` */
    struct lines pipe;         /* the first trace, if detecting it required opening it */

    struct shards shards;
    /* The merged shards; has no kind unless the operands are saved results. */
    struct results results;

    struct log_reader *reader;
    struct analysis *analysis;
};

/* Lists the traces (including those in a --keep directory), merges the results, or reads and
 * analyses the logs.  Returns ERR_TRACE if no rules match the logs, and ERR_USAGE for a scenario or
 * a mix of traces and logs.  Call explain_input_close() even after an error. */
enum err explain_input_open(struct explain_input *self, const struct explain_request *request,
                            struct err_info *info);
void explain_input_close(struct explain_input *self);

/* Returns true if an unread trace remains. */
bool explain_input_has_trace(const struct explain_input *self);

/* Opens the next trace like trace_source_open().  Always sets *name, which the input owns. */
enum err explain_input_open_next_trace(struct explain_input *self, struct trace_source *out,
                                       const char **name, struct err_info *info);
