/* Simulation of node programs in timed mode (timed_state.h).  One run measures their timing, and
 * random runs find violations that are too deep for the exhaustive search.  All runs start from the
 * state in explorer->path[0]. */
#pragma once

#include <stdint.h>

#include "harness/program_model/model.h"
#include "harness/model_checker/search.h"

/* Returns the time bound of the search in ms: long enough for an election, a lease and a
 * failover. */
uint16_t timed_runs_derive_time_bound(struct explorer *self, const struct search_limits *limits);

/* Simulates random runs with a fixed seed and counts them in self->check->random_run_count.  The
 * first violation is shrunk and stored in self->path and self->check. */
void timed_runs_search(struct explorer *self, const struct search_limits *limits);
