/* Parses and randomly generates ring configurations, written as options of `test --only model` plus
 * additional timers in ticks. */
#pragma once

#include <stdint.h>

#include "harness/model_checker/explore_config.h"
#include "core/base/rng.h"
#include "core/base/text.h"

/* Parses `options` into `config`.  Unlike the model checker, it defaults to no kills and checks
 * recovery wherever that property applies.  Returns false if the timers are too long.  Exits on an
 * unknown option. */
bool configure(struct explore_config *config, const char *options, unsigned reductions);

/* Appends a random policy and 1 to `faults_max` faults. */
void append_random_ring(struct rng *c, uint32_t nodes, uint32_t faults_max, struct text *out);

/* Appends random broken rules, possibly unsafe timers, and one property. */
void append_random_flaws(struct rng *c, struct text *out);
