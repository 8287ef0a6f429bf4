/* Formats the facts of systems/subject/trace/failure_context.h for a run that did not pass. */
#pragma once

#include "core/base/text.h"
#include "report/subject_report.h"

/* Returns true if the system needs a majority of its voters, and the run failed while too few were
 * left.  No other advice applies then. */
bool failure_report_lacks_majority(const struct finished_run *run);
/* Says so, if it is true.  Otherwise, if unsynced data may explain the failure, adds the advice on
 * syncing to the clauses in `out`.  Implements append_advice of struct subject_report. */
void failure_report_advise(const struct finished_run *run, enum property violated,
                           struct text *out);
/* Returns true if the faults ever left no node, or no majority of a system that needs one. */
bool failure_report_could_not_fail_over(const struct finished_run *run);

/* Appends a line if an old leader has replaced a successor that no fault had hit. */
void failure_report_describe_return(const struct finished_run *run, struct text *out);
/* Appends lines if a fresh client was served, but the external client was not: at a failed check,
 * or from then on. */
void failure_report_describe_stuck_client(const struct finished_run *run, struct text *out);
