/* Plays all runs of a survey side by side, and prints its rows in their order. */
#pragma once

#include "commands/options.h"
#include "commands/report_job.h"
#include "commands/survey.h"
#include "commands/survey_print.h"
#include "report/run_record.h"

/* Afterwards each row has its line, also one that was not run, and records[i] is the worst run of
 * row i or NULL.  Returns EXIT_HOLDS, or the exit code of an error that it has printed. */
int survey_series_play(const struct options *options, struct survey *survey,
                       struct survey_printer *printer, struct report_job *report,
                       struct run_record *records[SURVEY_ROWS_MAX]);
