/* The input of `explain`: traces, saved results or log files, detected by content. */
#pragma once

#include <stddef.h>

#include "harness/survey/survey_comparison.h"
#include "campaign/results.h"
#include "campaign/shards.h"
#include "core/base/error.h"
#include "logs/analysis/analysis.h"
#include "logs/read/log_reader.h"
#include "runtime/io/lines.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/buffer.h"

/* All pointers are borrowed. */
struct explain_request {
    char *const *paths; /* files, directories or pipes; - is stdin */
    int path_count;     /* at least 1 */

    /* Only for logs. */
    const char *rules; /* the user's log rule files (--rules), or NULL */
    struct log_time_request times;
    struct analysis_options analysis;
};

/* Only one of the three groups of members is in use: traces, results or logs. */
struct explain_input {
    bool has_traces;
    struct buffer trace_paths; /* NUL-terminated strings, back to back */
    size_t next_offset;        /* offset of the next path in trace_paths */
    struct lines pipe; /* the first trace, if it is a pipe that was opened to detect its type */

    struct shards shards;
    /* The merged shards.  results.kind is NULL unless the operands are saved results. */
    struct results results;
    bool has_surveys; /* two whole surveys are in `surveys` instead */
    struct compared_survey surveys[SIDE_COUNT];

    struct log_reader *reader;
    struct analysis *analysis;
};

/* Opens the paths of `request`.  Traces are only listed, including those in a --keep directory.
 * Saved results are merged, unless they are two whole surveys, and logs are read and analysed.
 * Returns ERR_TRACE if no log rule matches the logs.  Returns ERR_USAGE for a scenario or a mix of
 * traces and logs.  Call explain_input_close() even after an error. */
enum err explain_input_open(struct explain_input *self, const struct explain_request *request,
                            struct err_info *info);
void explain_input_close(struct explain_input *self);

bool explain_input_has_trace(const struct explain_input *self);

/* Opens the next trace like trace_source_open().  Sets *name even after an error; `self` owns the
 * string. */
enum err explain_input_open_next_trace(struct explain_input *self, struct trace_source *out,
                                       const char **name, struct err_info *info);
