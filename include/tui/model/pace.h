/* Automatic speed: slow during an election, so that the eye can follow each hop.  Speeds are
 * permille of real time. */
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/trace/state.h"

#pragma once

enum { PACE_HOP_US = 400000, PACE_SLOW_HOP_US = 1000000, PACE_WAIT_US = 500000 };
enum { PACE_ROUND_US = 1250000, PACE_QUICK_ROUND_US = 500000 }; /* once round the ring */
enum { SPEED_MIN_PERMILLE = 10, SPEED_MAX_PERMILLE = 10000 };

struct pace {
    uint32_t permille; /* now */
    int64_t change_us; /* `next_permille` applies from here on; TIME_NEVER */
    uint32_t next_permille;
};

/* The speed that suits this state, and its next change.
 * hurries   double the speed while nothing happens for PACE_WAIT_US and no node leads.  Not for
 *           threads: the machine's delays would double, too
 * shown_us  the real time that a hop is to take */
struct pace pace_of(const struct state *state, int64_t now_us, bool may_speed_up, int64_t shown_us);
