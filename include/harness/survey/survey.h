/* The `survey` command: injects each fault of a catalog into a system and reports the effects, one
 * table row per fault.  Each fault gets a fresh cluster, because an earlier fault can affect a
 * system for minutes. */
#pragma once

#include <stdint.h>

#include "harness/survey/survey_faults.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/run.h"
#include "core/scenario/faults.h"

struct survey_request {
    struct run_spec spec;
    /* The faults of all shards, not only this one. */
    const struct fault_template *faults[SURVEY_FAULTS_MAX];
    int fault_count;
    bool requires_all_faults; /* an unsupported fault is an error instead of being skipped */
    bool is_dry_run;          /* only describe the survey */

    int64_t fault_us; /* duration of each fault (--set fault-time), or 0 for the default */
    /* Intercept the nodes' clocks in all rows, not only in those that step a clock. */
    bool virtualizes_clocks;

    const char *expected_path; /* --expected, or NULL; borrowed */
    bool updates_expected;

    struct campaign_limits limits;
    struct reporter_request output;
};

/* Executes the survey and reports its results.  Returns the exit code. */
int survey_execute(const struct survey_request *request);
