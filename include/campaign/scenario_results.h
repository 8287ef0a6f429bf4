/* The results of the `run` subcommand.  Each group is one scenario in one configuration. */
#pragma once

#include "campaign/results.h"

enum scenario_total {
    SCENARIO_RUNS_PER_GROUP, /* 0 unless the runs form a series */
    SCENARIO_REAL_RUNS,      /* runs of subjects that only run in real time */
    SCENARIO_CONFIGURATIONS, /* configurations per scenario; 0 without --with */
};

extern const struct results_kind scenario_results;
