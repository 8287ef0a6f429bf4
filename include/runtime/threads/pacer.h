/* Cluster time as a function of real time.
 *
 * It can pause, run slower or faster, and change its speed at a moment given in advance.  If the
 * clock is not read for PACER_GAP_NS, the process was suspended (Ctrl-Z, a closed lid), and that
 * gap is left out.  A plain value: the caller brings the real time, which never falls, and a lock.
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
    uint32_t permille;       /* cluster seconds in 1,000 real ones */
    int64_t change_us;       /* cluster time of the next change of speed, or TIME_NEVER */
    uint32_t later_permille; /* permille after that change */
    int64_t real_ns;         /* at this real time … */
    int64_t cluster_us;      /* … it was this cluster time */
    int64_t read_ns;         /* when it was last read */
    int64_t limit_us;        /* it pauses by itself here, or TIME_NEVER */
    int64_t skipped_ns;      /* sum of the gaps that are not reported yet */
};

void pacer_init(struct pacer *self, int64_t real_ns); /* paused at 0 */

/* The cluster time at real_ns, which must not be before that of the last call. */
int64_t pacer_read(struct pacer *self, int64_t real_ns);

/* Stops cluster time or lets it go on; a limit of pacer_run_for() is forgotten. */
void pacer_pause(struct pacer *self, bool paused, int64_t real_ns);
/* Runs at `permille` until change_us (or TIME_NEVER), and at `then` afterwards.  Both are
 * clamped. */
void pacer_set_speed(struct pacer *self, uint32_t permille, int64_t change_us,
                     uint32_t later_permille, int64_t real_ns);
/* Runs for `us` more, then pauses.  No-op if the clock is running without a limit. */
void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns);
/* If a gap was left out since the last call, puts a CLOCK event into the sink. */
void pacer_report_gap(struct pacer *self, int64_t now_us, struct event_sink *sink);
/* Real time until cluster_us, rounded up, at most an hour; -1: it will not get there by itself. */
int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns);
