#include "ring.h"

static int64_t divide_down(int64_t value, int64_t by) {
    return value / by - (value % by < 0 ? 1 : 0);
}

/* What the clock gains on an exact one in the part of elapsed_us beyond whole seconds, in
 * millionths of a microsecond.  Split like this, no product overflows for 290 years. */
static int64_t gain(const struct node_clock *self, int64_t elapsed_us) {
    const int64_t rest = elapsed_us - divide_down(elapsed_us, PPM_PER_ONE) * PPM_PER_ONE;
    return rest * self->ppm + self->fraction;
}

/* How far the clock runs in elapsed_us of cluster time since its rate was set, rounded down. */
static int64_t run(const struct node_clock *self, int64_t elapsed_us) {
    const int64_t whole = divide_down(elapsed_us, PPM_PER_ONE);
    return elapsed_us + whole * self->ppm + divide_down(gain(self, elapsed_us), PPM_PER_ONE);
}

int64_t node_clock_local(const struct node_clock *self, int64_t cluster_us) {
    if (cluster_us == TIME_PAST || cluster_us == TIME_NEVER) return cluster_us;
    return self->local_us + run(self, cluster_us - self->cluster_us);
}

int64_t node_clock_cluster(const struct node_clock *self, int64_t local_us) {
    if (local_us == TIME_PAST || local_us == TIME_NEVER) return local_us;
    const int64_t wanted = local_us - self->local_us;
    if (self->ppm == 0) return self->cluster_us + wanted;
    const int64_t rate = PPM_PER_ONE + self->ppm;
    const int64_t whole = divide_down(wanted, rate);
    const int64_t rest = wanted - whole * rate;
    int64_t elapsed = whole * PPM_PER_ONE + divide_down(rest * PPM_PER_ONE, rate);
    /* The division rounds: find the earliest time exactly. */
    while (run(self, elapsed) < wanted) elapsed++;
    while (run(self, elapsed - 1) >= wanted) elapsed--;
    return self->cluster_us + elapsed;
}

void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm) {
    const int64_t gained = gain(self, cluster_now_us - self->cluster_us);
    self->local_us = node_clock_local(self, cluster_now_us);
    self->fraction = (uint32_t)(gained - divide_down(gained, PPM_PER_ONE) * PPM_PER_ONE);
    self->cluster_us = cluster_now_us;
    self->ppm = ppm;
}
