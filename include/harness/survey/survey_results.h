/* The results of `survey`.  A group is a row of its table.  Each line of an entry's notes and
 * advice is a sentence, or a clause that can become one; the main advice comes first. */
#pragma once

#include "campaign/results.h"
#include "core/trace/summary.h"

#define SURVEY_HEADING "fault" /* of the first column */

/* Each may be SUMMARY_UNMEASURED. */
enum survey_metric {
    SURVEY_FAILED_BY,    /* the enum summary_metric that fully explains a failure */
    SURVEY_LAST_STEP_US, /* takeover time of a service in the last step */
    SURVEY_OUTAGE_US,    /* the longest single outage: of the application, if there is one */
    SURVEY_METRIC_COUNT
};

enum survey_total {
    SURVEY_NODES,
    SURVEY_FAULT_US, /* --set fault-time, or 0 */
    SURVEY_REPEATS,  /* the runs of each row */
    SURVEY_COLUMNS,  /* this and the next are as in struct table_style */
    SURVEY_NAME_WIDTH,
};

/* Value of SURVEY_FAILED_BY: the application's downtime. */
#define SURVEY_FAILED_BY_APP SUMMARY_DOWNTIME
/* Value of SURVEY_FAILED_BY: the row ended before its fault began. */
#define SURVEY_FAILED_BEFORE_FAULT SUMMARY_METRIC_COUNT

extern const struct results_kind survey_results;

/* Returns the entry that the conclusion describes, or NULL if nothing was tested. */
const struct entry *survey_worst_entry(const struct results *results);
