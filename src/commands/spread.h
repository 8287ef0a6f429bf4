/* commands/spread.h - how a time is spread over many runs: median, 99 of 100, worst.
 *
 * Kept to the millisecond, and of longer times to three digits: so much is small enough to be
 * passed on, and shards add up to what one sweep would have told.
 */
#ifndef COMMANDS_SPREAD_H
#define COMMANDS_SPREAD_H

#include "io.h"

enum { SPREAD_STEPS = 1000 + 4 * 900 }; /* up to 10^7 s */

struct spread {
    uint64_t runs[SPREAD_STEPS];
    int64_t worst_us;
    uint64_t worst_seed; /* the lowest of them */
};

void spread_note(struct spread *self, int64_t us, uint64_t seed);
void spread_add(struct spread *self, const struct spread *part);
/* The time of a step; the step is below SPREAD_STEPS. */
int64_t spread_us(int step);
/* The step of a time: the last one for all that are longer. */
int spread_step(int64_t us);
/* "median 127 ms, 99 of 100 within 1.24 s, worst 3.41 s (seed 17)"; "never" */
void spread_say(const struct spread *self, struct text *out);
/* {"median":127000,"p99":1240000,"worst":3411900,"worst_seed":"17","times":[[127000,5],...]}: in
 * microseconds; `times` has in how many runs it took so long. */
void spread_put(const struct spread *self, struct writer *out, const char *key);

#endif
