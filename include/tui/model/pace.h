/* Automatic speed: slow during an election, so that the eye can follow each hop.  Speeds are
 * permille of real time. */
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/trace/state.h"

#pragma once

enum { PACE_HOP_US = 400000, PACE_SLOW_HOP_US = 1000000, PACE_WAIT_US = 500000 };
enum { PACE_ROUND_US = 1250000, PACE_QUICK_ROUND_US = 500000 }; /* one round of the ring */
enum { SPEED_MIN_PERMILLE = 10, SPEED_MAX_PERMILLE = 10000 };

struct pace {
    uint32_t speed_permille; /* current speed */
    int64_t change_us;       /* when `next_speed_permille` takes over, or TIME_NEVER */
    uint32_t next_speed_permille;
};

/* Returns the automatic speed for `state`, and its next change.  `hop_real_us` is the real time
 * that one hop should take.  `may_speed_up` allows double speed while there is no leader and
 * nothing happens for PACE_WAIT_US; do not use it with threads, where scheduling delays would
 * double too. */
struct pace pace_compute(const struct state *state, int64_t now_us, bool may_speed_up,
                         int64_t hop_real_us);
