/* The `survey` campaign.  Each fault is injected into a fresh cluster, because systems remember an
 * earlier fault for minutes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/survey/survey_faults.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/run.h"
#include "core/scenario/faults.h"

struct survey_request {
    struct run_spec spec;
    const struct fault_template *faults[SURVEY_FAULTS_MAX]; /* of all shards */
    int fault_count;
    bool requires_all_faults; /* an unsupported fault is an error instead of being skipped */
    int link_rows_max;        /* maximum rows of `link-cut` */

    int64_t fault_us;        /* --set fault-time, or 0 */
    bool virtualizes_clocks; /* in all rows, not only in those that move a clock */

    struct campaign_limits limits;
    struct reporter_request output;
};

/* Executes the survey and reports its results.  Returns the exit code. */
int survey_execute(const struct survey_request *request);
