/* Rechecks recorded traces and describes what happened in them. */
#pragma once

#include <stdint.h>

#include "campaign/reporter.h"
#include "cli/full/explain_input.h"
#include "cli/full/explain_query.h"
#include "cli/event_printer.h"
#include "core/scenario/setting.h"

/* The settings that can override a recorded run's limits. */
#define TRACE_LIMITS                                                                               \
    (SETTING_BIT(OVERLAP) | SETTING_BIT(RECOVER) | SETTING_BIT(STABLE) | SETTING_BIT(MAX_DOWNTIME))

/* The pointers are borrowed. */
struct traces_request {
    const struct settings *limits;
    uint64_t required;              /* as in struct run_spec */
    const struct query *query;      /* if not NULL, its result replaces the incident summary */
    enum print_level print_level;   /* how much of the event log to print before the verdict */
    struct reporter_request output; /* FOR_QUIET prints only what the original run printed */
};

/* Checks and describes every trace in `input`.  Returns the exit code. */
int explain_traces(struct explain_input *input, const struct traces_request *request);
