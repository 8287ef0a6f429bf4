/* The search that plays built-in scenarios.  Each gets an entry in the group SCENARIOS_GROUP. */
#pragma once

#include <stdint.h>

#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "core/scenario/scenario.h"

enum { TEST_SCENARIO_COUNT = 6 };

/* Set the first two.  It must not move. */
struct scenario_search {
    const struct test_request *request;
    struct reporter *reporter;

    struct campaign campaign;
    struct scenario *scenario; /* owned while it is played */
    const char *skip_reason;   /* or NULL */
};

/* Plays those of the first `count` scenarios that are left. */
void scenario_search_run(struct scenario_search *self, uint64_t count);

/* Notes how far it has got. */
void scenario_search_end(const struct scenario_search *self);
