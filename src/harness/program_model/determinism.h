/* Tests the model checker's assumption that a node's response depends only on its `memory` and its
 * input. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/program_check.h"

/* Returns true if some response changes when `init` carries a different `seed`. */
bool determinism_depends_on_seed(struct cache *cache);

/* Detects programs that read the system clock.  Repeats a `wake` that had no effect, after sleeping
 * for a second.  If it then has an effect, sets gap->difference and returns true. */
bool determinism_depends_on_real_time(struct cache *cache, struct memory_gap *gap);

/* Checks that `memory` is complete: the nodes must reproduce the cached responses when they run
 * continuously, without being passed their memory.  If they do not, fills in *gap and returns
 * false.  The steps in `path`, a counterexample, are tried first.  `vary_flags` is a mask of
 * VARY_*. */
bool determinism_verify_memory(struct cache *cache, const uint32_t *path, size_t length,
                               unsigned vary_flags, struct memory_gap *gap);
