/* The report of `survey`: its conclusion, its table with the legend, and a timeline for each row.
 */
#pragma once

#include "bench/survey/survey.h"
#include "report/report_job.h"
#include "report/run_record.h"

/* Fills the job's document.  records[i] belongs to row i, and is NULL if that was not run.  `exit`
 * is the exit code of the survey. */
void survey_report(struct report_job *job, const struct survey *survey,
                   struct run_record *const records[], int exit);
