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
    struct process_pool *pool; /* for shrinking */
    bool has_used_pool;        /* the failure may be due to a reused process */
};

/* Reruns the seed with new processes, shrinks it, adds its entry, and saves it.  Shrinking may take
 * as long again as the test's time limit.  Returns false, and reports nothing, if the run used the
 * pool and the failure does not reproduce. */
bool failed_seed_report(const struct failed_seed *self);
