/* Random numbers.  There is no other source of them, so a seed decides a whole run. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* xoshiro256** 1.0, seeded through SplitMix64 (Blackman & Vigna, 2018; both in the public domain).
 * Written here because the same seed must give the same run on every libc. */
struct rng {
    uint64_t state[4];
};

/* Starts the sequence of this seed; every seed is good, 0 included. */
void rng_init(struct rng *self, uint64_t seed);

/* The next 64 random bits. */
uint64_t rng_next(struct rng *self);
/* A value in [0, bound).  Requires bound > 0. */
uint32_t rng_below(struct rng *self, uint32_t bound);
/* True with a probability of ppm in a million; draws nothing for 0 and a million. */
bool rng_chance_ppm(struct rng *self, uint32_t ppm);
/* One SplitMix64 step; also good for deriving one seed from another. */
uint64_t rng_splitmix64(uint64_t *state);
