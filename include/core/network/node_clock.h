/* A node's clock.  It runs at (1 + ppm/10^6) of the cluster's rate and never falls.  A change
 * of rate keeps the reading to the fraction, so that many changes add no error. */
#pragma once

#include <stdint.h>

struct node_clock {
    int64_t cluster_us; /* at this time … */
    int64_t local_us;   /* … it read this … */
    int32_t ppm;        /* -900,000..900,000 */
    uint32_t fraction;  /* … and so many millionths of a microsecond */
};

/* From cluster_now_us on the clock runs faster by `ppm`; its reading does not jump. */
void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm);
/* The reading at a cluster time, rounded down.  TIME_PAST and TIME_NEVER map to themselves. */
int64_t node_clock_local(const struct node_clock *self, int64_t cluster_us);

/* The earliest cluster time at which it reads at least local_us.  TIME_PAST and TIME_NEVER map
 * to themselves. */
int64_t node_clock_cluster(const struct node_clock *self, int64_t local_us);
