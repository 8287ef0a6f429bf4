/* Reproduces, shrinks and reports a failed simulated run with random faults. */
#pragma once

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/trial.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"

/* All pointers are borrowed. */
struct failed_seed {
    const struct test_request *request;
    struct reporter *reporter;
    const struct campaign_run *run;
    const struct fault_plan *plan;
    const struct trial *trial;
    struct process_pool *pool; /* reusable node processes, for shrinking */
    bool has_used_pool;        /* the failure may be due to a reused process */
};

/* Reruns the seed with new processes, shrinks the failure, adds its result entry, and saves it.
 * Shrinking has its own time limit, equal to that of the test.  If has_used_pool is set and the
 * failure does not reproduce, reports nothing and returns false. */
bool failed_seed_report(const struct failed_seed *self);
