/* Cluster time as a function of real time.
 *
 * The clock can pause, run slower or faster, and change its speed at a scheduled time.  If it is
 * not read for PACER_GAP_NS, the process was suspended (Ctrl-Z, a closed lid), and the gap is
 * skipped.  The caller supplies a monotonic real time, and any locking.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/event.h"
#include "runtime/threads/sys.h"

#define PACER_GAP_NS (250 * NS_PER_MS)
enum { PACER_PERMILLE_MIN = 4, PACER_PERMILLE_MAX = 10000 };

struct pacer {
    bool paused;
    uint32_t permille;       /* cluster seconds per 1,000 real seconds */
    int64_t change_us;       /* cluster time of the next change of speed, or TIME_NEVER */
    uint32_t later_permille; /* speed after that change */
    int64_t real_ns;         /* the origin, in real time */
    int64_t cluster_us;      /* the origin, in cluster time */
    int64_t read_ns;         /* real time of the last reading */
    int64_t limit_us;        /* cluster time of an automatic pause, or TIME_NEVER */
    int64_t skipped_ns;      /* total of the unreported gaps */
};

void pacer_init(struct pacer *self, int64_t real_ns); /* paused at 0 */

/* Returns the cluster time at real_ns, which must not be earlier than in the previous call. */
int64_t pacer_read(struct pacer *self, int64_t real_ns);

/* Pauses or resumes cluster time, and clears any limit set by pacer_run_for(). */
void pacer_pause(struct pacer *self, bool paused, int64_t real_ns);
/* Sets the speed to `permille` until change_us (or TIME_NEVER), and to later_permille afterwards.
 * Both are clamped. */
void pacer_set_speed(struct pacer *self, uint32_t permille, int64_t change_us,
                     uint32_t later_permille, int64_t real_ns);
/* Runs for `us` more, then pauses.  No-op if the clock is running without a limit. */
void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns);
/* Emits a CLOCK event if a gap was skipped since the last call. */
void pacer_report_gap(struct pacer *self, int64_t now_us, struct event_sink *sink);
/* Returns the real time until cluster_us, rounded up and at most an hour, or -1 if the clock is
 * paused or will pause before then. */
int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns);
