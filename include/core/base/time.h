/* Times and durations. */
#pragma once

#include <stdint.h>

/* Times are signed microseconds.  A node's own time and the cluster's time are
 * kept in different structs; both start near 0. */
#define TIME_PAST INT64_MIN  /* before everything: "not set", "already over" */
#define TIME_NEVER INT64_MAX /* after everything: "no deadline" */
#define US_PER_MS INT64_C(1000)
#define US_PER_S INT64_C(1000000)
#define US_PER_DAY (86400 * US_PER_S)
#define PPM_PER_ONE INT64_C(1000000)

/* Adds two times.  The sum saturates, because times from a trace can have any value. */
static inline int64_t time_plus(int64_t a, int64_t b) {
    if (b > 0 && a > INT64_MAX - b)
        return INT64_MAX;
    if (b < 0 && a < INT64_MIN - b)
        return INT64_MIN;
    return a + b;
}
/* Subtracts b from a.  The difference saturates at TIME_PAST and TIME_NEVER. */
static inline int64_t time_minus(int64_t a, int64_t b) {
    if (b < 0 && a > INT64_MAX + b)
        return INT64_MAX;
    if (b > 0 && a < INT64_MIN + b)
        return INT64_MIN;
    return a - b;
}

static inline int64_t time_min(int64_t a, int64_t b) {
    return a < b ? a : b;
}
static inline int64_t time_max(int64_t a, int64_t b) {
    return a > b ? a : b;
}

/* A scenario may count time in the protocol's timers: d, TH, H, L, P, E and R. */
enum duration_unit {
    DURATION_US,
    DURATION_HOP,
    DURATION_HOP_TIMEOUT,
    DURATION_HEARTBEAT,
    DURATION_LEASE,
    DURATION_VOTE_TIMEOUT,
    DURATION_PRE_VOTE_INTERVAL,
    DURATION_RING,
    DURATION_UNIT_COUNT
};

/* A duration as written; timers_duration_us() gives its length in a run. */
struct duration {
    int64_t amount; /* microseconds, or thousandths of the timer */
    enum duration_unit unit;
};
