/* The results of `survey`.  A row of its table is an entry group: the repeated runs of one fault.
 * Each line of entry.notes and entry.advice is a sentence, or a clause that can become one.  The
 * main advice comes first. */
#pragma once

#include "campaign/results.h"
#include "core/trace/summary.h"

#define SURVEY_HEADING "fault" /* of the first column */

/* Indexes into entry.metric.  Each value may be SUMMARY_UNMEASURED. */
enum survey_metric {
    SURVEY_FAILED_BY, /* the enum summary_metric that fully explains a failure */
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

/* Value of SURVEY_FAILED_BY: the application's downtime. */
#define SURVEY_FAILED_BY_APP SUMMARY_DOWNTIME
/* Value of SURVEY_FAILED_BY: the row ended before its fault began. */
#define SURVEY_FAILED_BEFORE_FAULT SUMMARY_METRIC_COUNT

extern const struct results_kind survey_results;

/* Returns the worst entry, which the final verdict line describes, or NULL if nothing was
 * tested. */
const struct entry *survey_worst_entry(const struct results *results);
