/* The results of the `run` subcommand.  Each group of entries is one scenario in one configuration.
 * The enumerators below are indexes into results.totals. */
#pragma once

#include "campaign/results.h"

enum scenario_total {
    /* 0 unless each scenario is run as a series (several seeds or repeats). */
    SCENARIO_RUNS_PER_GROUP,
    SCENARIO_REAL_RUNS,      /* runs of systems that cannot be simulated */
    SCENARIO_CONFIGURATIONS, /* configurations per scenario; 0 without --with */
};

extern const struct results_kind scenario_results;
