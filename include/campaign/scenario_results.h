/* The results of `run`.  A group is a scenario in one configuration. */
#pragma once

#include "campaign/results.h"

enum scenario_total {
    SCENARIO_RUNS_PER_GROUP, /* in a series, the runs of each group; else 0 */
    SCENARIO_REAL_RUNS,      /* of subjects that run only in real time */
    SCENARIO_CONFIGURATIONS, /* of each scenario; 0 without --with */
};

extern const struct results_kind scenario_results;
