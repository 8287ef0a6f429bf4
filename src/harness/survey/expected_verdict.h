/* Applies a line of the --expected file to the runs of its row. */
#pragma once

#include "harness/survey/expected_file.h"
#include "campaign/campaign.h"
#include "campaign/results.h"

/* Prepares a planned run, whose private_data is a struct survey_row.  What `expected` accepts
 * neither fails the run nor ends it, so its verdict, reason and advice are about the rest.  For an
 * update, no failure ends the run, but its verdict still shows whether it is conclusive. */
void expected_prepare_run(const struct expected_row *expected, bool is_update,
                          struct campaign_run *run);

/* Sets the verdict of the run's entry: FAIL for an exceeded limit, or XFAIL or XPASS.  For an
 * update, every conclusive run passes.  max_downtime_us is that of the command line, or 0. */
void expected_check_run(const struct expected_row *line, bool is_update, int64_t max_downtime_us,
                        const struct campaign_run *run, struct results *results,
                        struct entry *entry);
