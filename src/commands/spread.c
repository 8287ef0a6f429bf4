#include "commands/spread.h"

int64_t spread_us(int step) {
    int64_t digits = step, unit_us = US_PER_MS;
    for (; digits >= 1000; digits -= 900) unit_us *= 10;
    return digits * unit_us;
}

int spread_step(int64_t us) {
    int64_t digits = us / US_PER_MS;
    int step = 0;
    for (; digits >= 1000; digits /= 10) step += 900;
    return step + digits < SPREAD_STEPS ? step + (int)digits : SPREAD_STEPS - 1;
}

static void note_worst(struct spread *self, int64_t us, uint64_t seed) {
    if (us < self->worst_us || us == 0) return;
    if (us == self->worst_us && seed >= self->worst_seed) return;
    self->worst_us = us;
    self->worst_seed = seed;
}

void spread_note(struct spread *self, int64_t us, uint64_t seed) {
    self->runs[spread_step(us)]++;
    note_worst(self, us, seed);
}

void spread_add(struct spread *self, const struct spread *part) {
    for (int i = 0; i < SPREAD_STEPS; i++) self->runs[i] += part->runs[i];
    note_worst(self, part->worst_us, part->worst_seed);
}

/* So long or less it was in `percent` of 100 runs, or a few more. */
static int64_t percentile(const struct spread *self, uint64_t percent) {
    uint64_t all = 0, so_far = 0;
    int step = 0;
    for (int i = 0; i < SPREAD_STEPS; i++) all += self->runs[i];
    while (all > 0 && (so_far += self->runs[step]) * 100 < all * percent) step++;
    return spread_us(step);
}

void spread_say(const struct spread *self, struct text *out) {
    if (self->worst_us == 0) {
        text_add(out, "never");
        return;
    }
    text_addf(out, "median %s, 99 of 100 within %s, worst %s (seed %lu)",
              short_time(percentile(self, 50)).at, short_time(percentile(self, 99)).at,
              short_time(self->worst_us).at, (unsigned long)self->worst_seed);
}

void spread_put(const struct spread *self, struct writer *out, const char *key) {
    writer_begin(out, key, '{');
    writer_put(out, "median", percentile(self, 50));
    writer_put(out, "p99", percentile(self, 99));
    writer_put(out, "worst", self->worst_us);
    writer_seed(out, "worst_seed", self->worst_seed, NULL);
    writer_begin(out, "times", '[');
    for (int i = 0; i < SPREAD_STEPS; i++) {
        if (self->runs[i] == 0) continue;
        writer_begin(out, NULL, '[');
        writer_put(out, NULL, spread_us(i));
        writer_put(out, NULL, self->runs[i]);
        writer_end(out);
    }
    writer_end(out);
    writer_end(out);
}
