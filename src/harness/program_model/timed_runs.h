/* Single runs of programs with a clock: one to measure their times, and random ones to find
 * violations that are too far from the start for the exhaustive search.  They begin in
 * explorer->path[0]. */
#pragma once

#include <stdint.h>

#include "harness/program_model/model.h"
#include "harness/model_checker/search.h"

/* Returns until when the search is to go: far enough for an election, a lease and a failover. */
uint16_t timed_runs_derive_time_bound(struct explorer *self, const struct search_limits *limits);

/* Makes random runs, the same every time, and counts them in check->runs.  If one violates a
 * property, it is shrunk and left in self->path, check->steps and check->broken. */
void timed_runs_search(struct explorer *self, const struct search_limits *limits);
