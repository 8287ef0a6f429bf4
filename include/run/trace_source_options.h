/* What a trace source reads: one trace, or log files. */
#pragma once

#include <stdbool.h>

#include "logs/analyse/analysis.h"

/* All pointers are borrowed. */
struct trace_source_options {
    char *const *paths; /* files, folders or pipes; - is stdin.  With `follow` also commands. */
    int path_count;     /* at least 1 */

    /* Only for logs. */
    bool follow;                      /* they still grow */
    const char *rules;                /* a file of the user's own rules; NULL: none */
    struct analysis_options analysis; /* which system and group, and their timeout */

    /* About the command that reads it. */
    const char *command; /* its name, for messages */
    bool several_traces; /* it opens further traces itself; else a second path is an error */
    bool could_follow;   /* it has --follow, which is suggested while stdin does not end */
};
