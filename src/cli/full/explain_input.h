/* What `explain` reads: one trace, or log files.  The content of a path tells which it is. */
#pragma once

#include "core/base/error.h"
#include "logs/analyse/analysis.h"
#include "runtime/session/trace_source.h"

/* All pointers are borrowed. */
struct explain_request {
    char *const *paths; /* files, folders or pipes; - is stdin */
    int path_count;     /* at least 1 */

    /* Only for logs. */
    const char *rules; /* files of the user's own rules; NULL: none */
    struct analysis_options analysis;
};

struct explain_input {
    struct trace_source trace; /* open only for a trace */
    /* Owned, and NULL for a trace. */
    struct log_reader *reader;
    struct analysis *analysis;
};

/* Opens the trace, or reads and analyses all logs.  Logs that are refused with ERR_TRACE stay in
 * self->reader.  ERR_USAGE if a trace is not the only path.  Close it after an error, too. */
enum err explain_input_open(struct explain_input *self, const struct explain_request *request,
                            struct err_info *info);
void explain_input_close(struct explain_input *self);
