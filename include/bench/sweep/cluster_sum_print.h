/* Tells the result of a sweep in real time: as text, JSON or JUnit on stdout, and as a report. */
#pragma once

#include "bench/sweep/cluster_sum.h"
#include "report/report_job.h"

struct sum_style {
    enum { SUM_TEXT, SUM_JSON, SUM_JUNIT } format;
    bool is_quiet; /* the text has no stories */
};
#include <stdbool.h>

#include "report/run_record.h"

/* Prints one failure at once, if the format is text. */
void cluster_sum_print_failure(const struct cluster_sum *sum, const struct cluster_failure *failure,
                               struct sum_style style);
/* Prints all the rest. */
void cluster_sum_print_end(const struct cluster_sum *sum, struct sum_style style);

/* Fills the job's document.  `records` has the run of each failure, or NULL in its place. */
void cluster_sum_report(struct report_job *job, const struct cluster_sum *sum,
                        struct run_record *const records[], int exit);
