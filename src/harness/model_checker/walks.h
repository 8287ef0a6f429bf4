/* Random walks, which look for deep violations beside the search. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "core/base/rng.h"

struct walks {
    struct explore_result *result; /* borrowed; gets the shortest violating walk */
    bool (*interrupted)(void);     /* may be NULL */
    struct rng rng;
    uint64_t steps, transitions; /* of all walks; of the search, when the last level began */
};

/* A model's `scout`: walks as far as the growth of the search warrants.  `walks` is a struct walks.
 * Returns true when it finds the first violation.  Once one has found a violation, only shorter
 * ones are tried. */
bool walks_simulate(void *walks, const struct search_stats *stats);
