/* A node's monotonic clock, which runs at (1 + drift_ppm/10^6) times the rate of cluster time.
 * Rate changes preserve fractions of a microsecond, so they accumulate no error. */
#pragma once

#include <stdint.h>

struct node_clock {
    int64_t cluster_us; /* reference point, in cluster time */
    int64_t local_us;   /* the reading at the reference point */
    int32_t drift_ppm;  /* -900,000..900,000 */
    uint32_t fraction;  /* fractional part of local_us, in millionths of a microsecond */
};

/* Sets the rate error from cluster_now_us on, without a jump in the reading. */
void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm);
/* Converts cluster time to local time, rounding down.  TIME_DISTANT_PAST and TIME_NEVER are
 * unchanged. */
int64_t node_clock_to_local(const struct node_clock *self, int64_t cluster_us);

/* Returns the earliest cluster time at which the clock reads at least local_us.  TIME_DISTANT_PAST
 * and TIME_NEVER are unchanged. */
int64_t node_clock_to_cluster(const struct node_clock *self, int64_t local_us);
