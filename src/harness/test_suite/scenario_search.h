/* The search of `test` that runs the built-in scenarios.  Each gets a result entry in the group
 * SCENARIOS_GROUP. */
#pragma once

#include <stdint.h>

#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "core/scenario/scenario.h"

enum { TEST_SCENARIO_COUNT = 6 };

/* Set `request` and `reporter`, and zero the rest.  Do not copy or move it afterwards. */
struct scenario_search {
    const struct test_request *request;
    struct reporter *reporter;

    struct campaign campaign;
    struct scenario *scenario; /* owned while it runs */
    const char *skip_reason;   /* why the current scenario does not apply, or NULL */
};

/* Runs those of the first `count` scenarios that have not run yet. */
void scenario_search_run(struct scenario_search *self, uint64_t count);

/* Records the progress in the results. */
void scenario_search_end(const struct scenario_search *self);
