/* What `explain` reads: traces, saved results or log files.  The content of a path tells which. */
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
    char *const *paths; /* files, folders or pipes; - is stdin */
    int path_count;     /* at least 1 */

    /* Only for logs. */
    const char *rules; /* files of the user's own rules; NULL: none */
    struct analysis_options analysis;
};

/* Only one of its three parts is in use. */
struct explain_input {
    bool has_traces;
    struct buffer traces; /* their paths, each with its NUL */
    size_t next_offset;   /* of these */
    struct lines pipe;    /* the first trace, if that had to be opened to be recognised */

    struct shards shards;
    struct results results; /* their sum; it has no kind unless the operands are saved results */

    struct log_reader *reader;
    struct analysis *analysis;
};

/* Lists the traces, also those in a kept folder; or adds up the results; or reads and analyses the
 * logs.  ERR_TRACE: no rules fit the logs.  ERR_USAGE for a scenario, and for traces among
 * logs.  Close it after an error, too. */
enum err explain_input_open(struct explain_input *self, const struct explain_request *request,
                            struct err_info *info);
void explain_input_close(struct explain_input *self);

/* Is there a trace that has not been taken yet? */
bool explain_input_has_trace(const struct explain_input *self);

/* Opens it as trace_source_open() does.  *name is set in any case, and belongs to the input. */
enum err explain_input_next_trace(struct explain_input *self, struct trace_source *out,
                                  const char **name, struct err_info *info);
