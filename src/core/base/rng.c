/* xoshiro256** and SplitMix64, with the constants of Blackman & Vigna (2018). */
#include "core/base/rng.h"

#include "core/base/require.h"
#include "core/base/time.h"

uint64_t rng_splitmix64(uint64_t *state) {
    *state += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t mixed = *state;
    mixed = (mixed ^ (mixed >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    mixed = (mixed ^ (mixed >> 27)) * UINT64_C(0x94d049bb133111eb);
    return mixed ^ (mixed >> 31);
}

static uint64_t rotate_left(uint64_t value, unsigned by) {
    return value << by | value >> (64 - by);
}

uint64_t rng_next(struct rng *self) {
    uint64_t *s = self->state;
    const uint64_t result = rotate_left(s[1] * 5, 7) * 9;
    const uint64_t shifted = s[1] << 17;
    s[2] ^= s[0];
    s[3] ^= s[1];
    s[1] ^= s[2];
    s[0] ^= s[3];
    s[2] ^= shifted;
    s[3] = rotate_left(s[3], 45);
    return result;
}

uint32_t rng_below(struct rng *self, uint32_t bound) {
    /* Accept a bias below bound / 2^32 so that each call draws exactly one number, which keeps a
     * trace aligned with its seed. */

    REQUIRE(bound > 0);
    const uint64_t high = rng_next(self) >> 32;
    return (uint32_t)(high * bound >> 32);
}

void rng_init(struct rng *self, uint64_t seed) {
    for (int i = 0; i < 4; i++)
        self->state[i] = rng_splitmix64(&seed);
}

bool rng_chance_ppm(struct rng *self, uint32_t ppm) {
    if (ppm == 0)
        return false;
    if (ppm >= PPM_PER_ONE)
        return true;
    return rng_below(self, (uint32_t)PPM_PER_ONE) < ppm;
}
