/* Explains a survey row of a service: what happened, and what to change. */
#pragma once

#include "harness/survey/survey_row.h"
#include "core/base/text.h"
#include "systems/subject/trace/state.h"

struct advice {
    struct text reason;          /* a clause that states why the row failed */
    struct text notes;           /* lines: other observations */
    struct text recommendations; /* lines; each has identical text in all rows */
};

/* Appends to *out, which may already hold the reason for a missed phase.  The row must have ended
 * in final_state.  `violated` is the property of the run's main failure, or PROPERTY_COUNT. */
void advice_describe(const struct survey_row *row, const struct system_state *final_state,
                     enum property violated, int64_t max_downtime_us, struct advice *out);
