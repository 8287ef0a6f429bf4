/* Times and durations, in signed microseconds. */
#pragma once

#include <stdckdint.h>
#include <stdint.h>

/* Node-local time and cluster time both start near 0.  They are stored in different structs. */
#define TIME_DISTANT_PAST INT64_MIN /* before every time: has not happened, or already expired */
#define TIME_NEVER INT64_MAX        /* after every time: no deadline */
#define US_PER_MS INT64_C(1000)
#define US_PER_S INT64_C(1000000)
#define US_PER_DAY (86400 * US_PER_S)
#define PPM_PER_ONE INT64_C(1000000)

/* Returns a + b, saturating, because times from a trace can have any value. */
static inline int64_t time_plus(int64_t a, int64_t b) {
    int64_t sum;
    if (ckd_add(&sum, a, b))
        return b > 0 ? INT64_MAX : INT64_MIN;
    return sum;
}
/* Returns a - b, saturating at TIME_DISTANT_PAST and TIME_NEVER. */
static inline int64_t time_minus(int64_t a, int64_t b) {
    int64_t difference;
    if (ckd_sub(&difference, a, b))
        return b < 0 ? INT64_MAX : INT64_MIN;
    return difference;
}

static inline int64_t time_min(int64_t a, int64_t b) {
    return a < b ? a : b;
}
static inline int64_t time_max(int64_t a, int64_t b) {
    return a > b ? a : b;
}

/* A scenario may give a duration as a multiple of a protocol timer.  election/timers.h defines the
 * timers and their symbols (d, TH, H, L, P, E and R). */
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

/* A duration as written in a scenario; timers_duration_us() converts it to microseconds. */
struct duration {
    int64_t amount; /* microseconds, or thousandths of the timer */
    enum duration_unit unit;
};
