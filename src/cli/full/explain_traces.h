/* Judges traces as their runs were judged, and tells what happened in them. */
#pragma once

#include <stdint.h>

#include "campaign/reporter.h"
#include "cli/full/explain_input.h"
#include "cli/full/explain_query.h"
#include "cli/event_printer.h"
#include "core/scenario/setting.h"

/* The limits that can replace those of a run. */
#define TRACE_LIMITS                                                                               \
    (SETTING_BIT(OVERLAP) | SETTING_BIT(RECOVER) | SETTING_BIT(STABLE) | SETTING_BIT(MAX_DOWNTIME))

/* The pointers are borrowed. */
struct traces_request {
    const struct settings *limits;
    uint64_t required;              /* as in struct run_spec */
    const struct query *query;      /* its answer takes the place of the story; or NULL */
    enum print_level print_level;   /* of the events, before the verdict */
    struct reporter_request output; /* FOR_QUIET tells no more than the run has told */
};

/* Reads the traces of the input, and returns the exit code. */
int explain_traces(struct explain_input *input, const struct traces_request *request);
