/* The campaign of `survey`: each fault strikes a fresh cluster, because systems remember an earlier
 * fault for minutes. */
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
    const struct fault_template *fault[SURVEY_FAULTS_MAX]; /* of all shards */
    int fault_count;
    bool requires_all_faults; /* a fault that cannot be had is an error, and is not just left out */
    int links_max;            /* rows of `link-cut` */

    int64_t fault_us;        /* --set fault-time, or 0 */
    bool has_movable_clocks; /* in all rows, and not only in those that move one */

    struct campaign_limits limits;
    struct reporter_request output;
};

/* Plays the runs and tells their results.  Returns the exit code. */
int survey_execute(const struct survey_request *request);
