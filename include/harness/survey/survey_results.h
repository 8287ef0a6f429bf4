/* The results of `survey`.  A row of its table is an entry group: the repeated runs of one fault.
 * entry.notes complete the reason, entry.details are only for -v and the report, and each line of
 * entry.advice is one piece of advice, the most important first. */
#pragma once

#include "campaign/results.h"
#include "core/trace/summary.h"

#define SURVEY_HEADING "fault" /* of the first column */

/* Indexes into entry.metric.  Each value may be SUMMARY_UNMEASURED. */
enum survey_metric {
    /* A hash of how and why the run failed.  Rows with the same value are explained together.  A
     * run that passed has one only if its application gave cause for a remark.  Code that
     * replaces the verdict or the reason of an entry must reset it to SUMMARY_UNMEASURED. */
    SURVEY_FINGERPRINT,
    SURVEY_FAULT_BEGAN_US, /* unmeasured if the run ended before its fault, or has none */
    /* A service's takeover time when its leader is crashed at the end of the row. */
    SURVEY_LAST_STEP_US,
    SURVEY_OUTAGE_US, /* The longest single outage: that of --app, if it had any. */
    SURVEY_METRIC_COUNT
};

/* Indexes into results.total. */
enum survey_total {
    SURVEY_NODES,
    SURVEY_FAULT_US, /* --set fault-time, or 0 */
    SURVEY_REPEATS,  /* number of runs per row */
    SURVEY_COLUMNS,  /* as table_style.columns */
    SURVEY_NAME_WIDTH,
};

extern const struct results_kind survey_results;

/* Returns the run that did not pass and that a reader should look at first, or NULL if there is
 * none.  The choice does not depend on any measured time. */
const struct entry *survey_first_problem(const struct results *results);
