/* Random walks that look for deep violations alongside the search, like TLC's simulation mode. */
#pragma once

#include <stdint.h>

#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "core/base/rng.h"

struct walks {
    struct explore_result *result; /* borrowed; receives the shortest violating walk */
    bool (*is_interrupted)(void);  /* may be NULL */
    struct rng rng;
    /* step_count covers all walks.  search_transitions is search_stats.transitions at the previous
     * call of walks_simulate(). */
    uint64_t step_count, search_transitions;
};

/* Implements model.simulate; `context` is a struct walks.  Runs walks in proportion to the growth
 * of the search.  Returns true when it finds the first violation.  Later calls try only shorter
 * walks. */
bool walks_simulate(void *context, const struct search_stats *stats);
