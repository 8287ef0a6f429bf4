/* Plays all runs of a survey side by side, and prints its rows in their order. */
#pragma once

#include "bench/survey/survey.h"
#include "bench/survey/survey_print.h"
#include "bench/survey/survey_run.h"
#include "report/report_job.h"
#include "report/run_record.h"

/* Afterwards each row has its line, also one that was not run, and records[i] is the worst run of
 * row i or NULL.  Returns EXIT_HOLDS, or the exit code of an error that it has printed. */
int survey_series_play(const struct survey_request *request, struct survey *survey,
                       struct survey_printer *printer, struct report_job *report,
                       struct run_record *records[SURVEY_ROWS_MAX]);
