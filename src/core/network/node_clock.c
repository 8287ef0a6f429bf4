/* A node's clock, which drifts against the cluster's. */
#include "core/network/node_clock.h"

#include "core/base/time.h"

/* Divides and rounds towards minus infinity, where C rounds towards zero.  `by` is positive. */
static int64_t divide_down(int64_t value, int64_t by) {
    return value / by - (value % by < 0 ? 1 : 0);
}

/* What the clock gains on an exact one in the part of elapsed_us beyond whole seconds, in
 * millionths of a microsecond.  Split like this, no product overflows for 290 years. */
static int64_t gain(const struct node_clock *self, int64_t elapsed_us) {
    return elapsed_us % PPM_PER_ONE * self->ppm + self->fraction;
}

int64_t node_clock_local(const struct node_clock *self, int64_t cluster_us) {
    /* It gains `ppm` microseconds in each whole second, and gain() in the rest. */
    if (cluster_us == TIME_PAST || cluster_us == TIME_NEVER)
        return cluster_us;

    const int64_t elapsed_us = cluster_us - self->cluster_us;
    if (self->ppm == 0)
        return self->local_us + elapsed_us;

    return self->local_us + elapsed_us + elapsed_us / PPM_PER_ONE * self->ppm +
           divide_down(gain(self, elapsed_us), PPM_PER_ONE);
}

int64_t node_clock_cluster(const struct node_clock *self, int64_t local_us) {
    /* This is after the least `elapsed` with elapsed * rate + fraction >= wanted * 10^6, computed
     * without overflow. */
    if (local_us == TIME_PAST || local_us == TIME_NEVER)
        return local_us;

    const int64_t local_elapsed_us = local_us - self->local_us, rate = PPM_PER_ONE + self->ppm;
    if (self->ppm == 0)
        return self->cluster_us + local_elapsed_us;

    /* This is (wanted * 10^6 - fraction) / rate, rounded up.  `local_elapsed_us` is split into
     * multiples of `rate` and a rest, and -divide_down(-x) rounds x up. */
    return self->cluster_us + local_elapsed_us / rate * PPM_PER_ONE -
           divide_down(self->fraction - local_elapsed_us % rate * PPM_PER_ONE, rate);
}

void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm) {
    const int64_t gained = gain(self, cluster_now_us - self->cluster_us);
    self->local_us = node_clock_local(self, cluster_now_us);
    /* local_us has taken the whole microseconds of `gained`; the rest is from 0 to 10^6 - 1. */
    self->fraction = (uint32_t)(gained - divide_down(gained, PPM_PER_ONE) * PPM_PER_ONE);
    self->cluster_us = cluster_now_us;
    self->ppm = ppm;
}
