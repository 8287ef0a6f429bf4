/* Explains the row of a service: what happened, and what to change. */
#pragma once

#include "harness/survey/survey_row.h"
#include "core/base/text.h"
#include "systems/subject/trace/state.h"

struct advice {
    struct text reason;          /* a clause on why it has failed */
    struct text notes;           /* lines: what else was seen */
    struct text recommendations; /* lines, each of which has the same words wherever it applies */
};

/* Adds to *out, which may have the reason of a missed phase already.  The row must have ended, with
 * the state `final_state`.  `violated` is the property of the run's main failure, or
 * PROPERTY_COUNT. */
void advice_describe(const struct survey_row *row, const struct system_state *final_state,
                     enum property violated, int64_t max_downtime_us, struct advice *out);
