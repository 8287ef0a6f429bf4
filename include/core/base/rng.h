/* The only source of random numbers, so that a seed determines a whole run. */
#pragma once

#include <stdint.h>

/* xoshiro256** 1.0, seeded through SplitMix64 (Blackman & Vigna, 2018; both in the public domain).
 * Unlike rand(), it gives the same sequence with every libc. */
struct rng {
    uint64_t state[4];
};

/* Seeds the generator.  Any seed is valid, including 0. */
void rng_init(struct rng *self, uint64_t seed);

uint64_t rng_next(struct rng *self);
/* Returns a value in [0, bound).  Requires bound > 0. */
uint32_t rng_below(struct rng *self, uint32_t bound);
/* Returns true with a probability of `ppm` parts per million.  Does not advance the generator for
 * 0% or 100%. */
bool rng_chance_ppm(struct rng *self, uint32_t ppm);
/* Performs one SplitMix64 step.  Also useful for deriving one seed from another. */
uint64_t rng_splitmix64(uint64_t *state);
