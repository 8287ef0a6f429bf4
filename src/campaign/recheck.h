/* Feeds a recorded trace to a monitor, which detects the violations again.  The violations recorded
 * in the trace serve only to identify those that the scenario expected. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/checker/monitor.h"
#include "runtime/session/trace_source.h"

struct recheck {
    struct trace_source *source;
    struct monitor *monitor;
    uint64_t line;        /* trace line of the event being checked */
    uint64_t event_count; /* events read, including recorded violations */
};

/* Checks the rest of the trace.  Returns the errors of trace_source_next(), or ERR_TRACE if the
 * counts in the trace's last line show that lines were lost or added. */
enum err recheck_all(struct recheck *self, struct err_info *info);
