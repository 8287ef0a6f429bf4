/* What becomes of a simulated run with random faults that has failed. */
#pragma once

#include "bench/faults/fault_plan.h"
#include "bench/test/search.h"
#include "bench/test/trial.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"

#define RANDOM_GROUP "random faults"

/* All is borrowed. */
struct failed_seed {
    const struct test_request *request;
    struct reporter *reporter;
    const struct campaign_run *run;
    struct fault_plan *plan; /* shrinking replaces these two */
    struct trial *trial;
};

/* Shrinks it, adds its entry, and keeps it.  Shrinking gets the time of the test once more. */
void failed_seed_tell(const struct failed_seed *self);
