/* Feeds a trace to a monitor, which finds its violations anew.  Those that the trace itself has
 * only tell which of them the scenario expected. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/checker/monitor.h"
#include "runtime/session/trace_source.h"

struct recheck {
    struct trace_source *source;
    struct monitor *monitor;
    uint64_t line;   /* of the event that is being judged */
    uint64_t events; /* so far, with the recorded violations */
};

/* Reads the trace to its end.  Errors as trace_source_next(), and ERR_TRACE if its last line shows
 * that others were lost or added. */
enum err recheck_all(struct recheck *self, struct err_info *info);
