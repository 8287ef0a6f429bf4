/* Automatic speed: slows the clock during an election, so that the user can follow each hop (a
 * message between two nodes).  Speeds are permille of real time. */
#include <stdint.h>
#include <sys/stat.h>

#include "core/trace/state.h"

#pragma once

enum { PACE_HOP_US = 400000, PACE_SLOW_HOP_US = 1000000, PACE_WAIT_US = 500000 };
/* Real time for one round of the ring. */
enum { PACE_ROUND_US = 1250000, PACE_QUICK_ROUND_US = 500000 };
enum { SPEED_MIN_PERMILLE = 10, SPEED_MAX_PERMILLE = 10000 };

struct pace {
    uint32_t speed_permille;
    int64_t change_us; /* cluster time at which next_speed_permille applies, or TIME_NEVER */
    uint32_t next_speed_permille;
};

/* Returns the automatic speed for `state`, and its next change.  hop_real_us is the real time that
 * one hop should take.  If may_speed_up is true, the speed doubles while there is no leader and
 * nothing is due for PACE_WAIT_US.  Pass false for the threaded engine, whose scheduling delays
 * would double too. */
struct pace pace_compute(const struct state *state, int64_t now_us, bool may_speed_up,
                         int64_t hop_real_us);
