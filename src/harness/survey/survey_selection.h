/* Decides which of the requested faults a survey runs.  The decision depends only on the command
 * line and the machine, so it is known before any cluster starts. */
#pragma once

#include "harness/survey/survey.h"
#include "harness/survey/survey_faults.h"
#include "core/base/reader.h"
#include "core/base/text.h"

enum { SURVEY_SKIPPED_BYTES = 4000 }; /* for survey_selection_describe_skipped() */

struct survey_selection {
    const struct survey_request *request;
    /* Why request->faults[i] does not run, as a clause; "" if it does. */
    char skip_reason[SURVEY_FAULTS_MAX][STATEMENT_REASON_BYTES];
};

/* Skips the faults that the system or this machine does not support, and those that have the same
 * effect on this cluster as an earlier one.  `request` is borrowed.  Returns EXIT_PASS, or prints
 * an error and returns its exit code; see request->requires_all_faults. */
int survey_select(struct survey_selection *self, const struct survey_request *request);

/* Returns true if this shard runs request->faults[position]. */
bool survey_selection_runs(const struct survey_selection *self, int position);

/* Appends a line for each reason that skips a fault of this shard.  A line names the faults of all
 * shards, so that the merged results have it once. */
void survey_selection_describe_skipped(const struct survey_selection *self, struct text *out);
