/* The clock that defines cluster time as a function of real time.
 *
 * The clock can pause, run slower or faster, and change its speed at a scheduled time.  If it is
 * not read for CLUSTER_CLOCK_GAP_NS, the process is assumed to have been suspended (by Ctrl-Z or a
 * closed laptop lid), and the gap is skipped.  The caller supplies a monotonic real time, and any
 * locking.
 */
#pragma once

#include <stdint.h>

#include "core/trace/event.h"
#include "runtime/threads/sys.h"

#define CLUSTER_CLOCK_GAP_NS (250 * NS_PER_MS)
enum { SPEED_PERMILLE_MIN = 4, SPEED_PERMILLE_MAX = 10000 };

struct cluster_clock {
    bool paused;
    uint32_t speed_permille;       /* cluster seconds per 1,000 real seconds */
    int64_t change_us;             /* cluster time of the next change of speed, or TIME_NEVER */
    uint32_t later_speed_permille; /* speed after that change */
    int64_t origin_real_ns;        /* a reference point, in real time */
    int64_t origin_cluster_us;     /* the same point in cluster time */
    int64_t last_read_ns;          /* real time */
    int64_t pause_at_us;           /* cluster time; TIME_NEVER: no automatic pause */
    int64_t skipped_ns;            /* total of the gaps not yet reported */
};

void cluster_clock_init(struct cluster_clock *self, int64_t real_ns); /* paused at 0 */

/* Returns the cluster time at real_ns, which must not be earlier than in the previous call. */
int64_t cluster_clock_read(struct cluster_clock *self, int64_t real_ns);

/* Pauses or resumes cluster time, and cancels any automatic pause set by
 * cluster_clock_run_for(). */
void cluster_clock_pause(struct cluster_clock *self, bool paused, int64_t real_ns);
/* Sets the speed to `speed_permille` until `change_us`, which may be TIME_NEVER, and to
 * `later_speed_permille` afterwards.  Both speeds are clamped to [SPEED_PERMILLE_MIN,
 * SPEED_PERMILLE_MAX]. */
void cluster_clock_set_speed(struct cluster_clock *self, uint32_t speed_permille, int64_t change_us,
                             uint32_t later_speed_permille, int64_t real_ns);
/* Runs for `us` more, then pauses.  Does nothing if the clock is running and no automatic pause is
 * set. */
void cluster_clock_run_for(struct cluster_clock *self, int64_t us, int64_t real_ns);
/* Emits EVENT_CLOCK if a gap was skipped since the last call. */
void cluster_clock_report_gap(struct cluster_clock *self, int64_t now_us, struct event_sink *sink);
/* Returns the real time remaining until `cluster_us`, rounded up.  Looks at most one hour of
 * cluster time ahead.  Returns -1 if the clock is paused or will pause before `cluster_us`. */
int64_t cluster_clock_wait_ns(const struct cluster_clock *self, int64_t cluster_us,
                              int64_t real_ns);
