/* The report of `run`.  One scenario gets the whole report.  Several get a table, and below it a
 * section each. */
#pragma once

#include "cli/outcome.h"
#include "cli/scenario_job.h"
#include "report/document.h"
#include "report/report_job.h"

struct run_report {
    struct report_job job;
    int total;                /* scenarios that are to be played */
    int played, passed, exit; /* so far; `exit` is the worst */
    struct document rows;     /* of the table, which is added last */
};

/* Adds a scenario that has been played into job->record. */
void run_report_add(struct run_report *self, const struct scenario_job *job,
                    const struct outcome *outcome);
/* Completes and writes the report, as report_job_close() does. */
int run_report_close(struct run_report *self, int code);
