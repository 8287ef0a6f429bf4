/* Explains a survey row of a service (a program whose instances compete for a lock): what happened,
 * and what to change. */
#pragma once

#include "harness/survey/survey_row.h"
#include "core/base/text.h"
#include "systems/subject/trace/system_state.h"

struct advice {
    struct text reason; /* a clause that states why the row failed */
    struct text notes;  /* other observations, one per line */
    /* One per line.  A recommendation has the same text in every row, so that duplicates can be
     * removed. */
    struct text recommendations;
};

/* Appends to *out, whose `reason` may already describe a phase that did not pass.  final_state is
 * the state at the end of the row.  `violated` is the property of the run's main failure, or
 * PROPERTY_COUNT. */
void advice_describe(const struct survey_row *row, const struct system_state *final_state,
                     enum property violated, int64_t max_downtime_us, struct advice *out);
