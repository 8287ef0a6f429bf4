/* Conversion between cluster time and a node's drifting clock. */
#include "core/network/node_clock.h"

#include "core/base/time.h"

/* Floor division.  `by` must be positive. */
static int64_t divide_down(int64_t value, int64_t by) {
    return value / by - (value % by < 0 ? 1 : 0);
}

/* Returns the drift over the sub-second part of elapsed_us, in millionths of a microsecond.
 * Handling whole seconds separately avoids overflow for 290 years. */
static int64_t subsecond_drift(const struct node_clock *self, int64_t elapsed_us) {
    return elapsed_us % PPM_PER_ONE * self->drift_ppm + self->fraction;
}

int64_t node_clock_to_local(const struct node_clock *self, int64_t cluster_us) {
    /* The clock gains drift_ppm microseconds per whole second, plus subsecond_drift() for the
     * remainder. */
    if (cluster_us == TIME_DISTANT_PAST || cluster_us == TIME_NEVER)
        return cluster_us;

    const int64_t elapsed_us = cluster_us - self->cluster_us;
    if (self->drift_ppm == 0)
        return self->local_us + elapsed_us;

    return self->local_us + elapsed_us + elapsed_us / PPM_PER_ONE * self->drift_ppm +
           divide_down(subsecond_drift(self, elapsed_us), PPM_PER_ONE);
}

int64_t node_clock_to_cluster(const struct node_clock *self, int64_t local_us) {
    /* Find the smallest t with t * rate + fraction >= local_elapsed_us * 10^6, without overflow. */
    if (local_us == TIME_DISTANT_PAST || local_us == TIME_NEVER)
        return local_us;

    const int64_t local_elapsed_us = local_us - self->local_us,
                  rate = PPM_PER_ONE + self->drift_ppm;
    if (self->drift_ppm == 0)
        return self->cluster_us + local_elapsed_us;

    /* (local_elapsed_us * 10^6 - fraction) / rate, rounded up; -divide_down(-x) rounds x up. */
    return self->cluster_us + local_elapsed_us / rate * PPM_PER_ONE -
           divide_down(self->fraction - local_elapsed_us % rate * PPM_PER_ONE, rate);
}

void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm) {
    const int64_t gained = subsecond_drift(self, cluster_now_us - self->cluster_us);
    self->local_us = node_clock_to_local(self, cluster_now_us);
    /* local_us includes the whole microseconds of `gained`; store the remainder. */
    self->fraction = (uint32_t)(gained - divide_down(gained, PPM_PER_ONE) * PPM_PER_ONE);
    self->cluster_us = cluster_now_us;
    self->drift_ppm = ppm;
}
