/* What becomes of a simulated run with random faults that has failed. */
#pragma once

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/trial.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"

/* All is borrowed. */
struct failed_seed {
    const struct test_request *request;
    struct reporter *reporter;
    const struct campaign_run *run;
    const struct fault_plan *plan;
    const struct trial *trial;
    struct process_pool *pool; /* for shrinking */
    bool has_used_pool;        /* so the failure may be due to a reused process */
};

/* Plays it again with new processes, shrinks it, adds its entry, and keeps it.  Shrinking gets the
 * time of the test once more.  Returns false, and tells nothing, if it has used the pool and does
 * not come again. */
bool failed_seed_report(const struct failed_seed *self);
