/* Rings in the options of `test --only model`, with further timers in ticks: reading them, and
 * drawing random ones. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/explore/config.h"
#include "core/base/rng.h"
#include "core/base/text.h"

/* Unlike the model checker: no kill unless it is named, and L1 wherever it applies.  False: the
 * times are too long.  An unknown option ends the program. */
bool configure(struct explore_config *config, const char *options, unsigned reductions);

/* A policy, and from one to `faults_max` faults. */
void add_random_ring(struct rng *c, uint32_t nodes, uint32_t faults_max, struct text *out);

/* Broken rules and timers that may be unsafe, and one property. */
void add_random_flaws(struct rng *c, struct text *out);
