/* threads/pacer.h - cluster time as a function of real time.
 *
 * It can be paused, run 0.01 to 10 times as fast, and change its speed by itself at a moment told
 * ahead.  Time in which the process did not run does not count: when nobody has read the clock for
 * PACER_GAP_NS, the process was suspended (Ctrl-Z, a laptop lid, a frozen machine), and that gap is
 * left out.  Starts paused at 0.  A plain value: the caller brings the real time and the lock.
 */
#ifndef THREADS_PACER_H
#define THREADS_PACER_H

#include <stdbool.h>
#include <stdint.h>

#define PACER_GAP_NS INT64_C(250000000)
enum { PACER_PERMILLE_MIN = 4, PACER_PERMILLE_MAX = 10000 };

struct pacer {
    bool paused;
    uint32_t permille;   /* cluster seconds in 1,000 real ones */
    int64_t change_us;   /* from this cluster time on … */
    uint32_t then;       /* … it is this many; TIME_NEVER: no change */
    int64_t real_ns;     /* at this real time … */
    int64_t cluster_us;  /* … it was this cluster time */
    int64_t read_ns;     /* when it was last read */
    int64_t limit_us;    /* pauses by itself here; TIME_NEVER */
    int64_t left_out_ns; /* gaps left out, real time; whoever makes an event of it sets it to 0 */
};

void pacer_init(struct pacer *self, int64_t real_ns);
/* Cluster time now; never falls.  Requires: real_ns never falls. */
int64_t pacer_read(struct pacer *self, int64_t real_ns);
void pacer_pause(struct pacer *self, bool paused, int64_t real_ns);
/* From now on, and then from cluster time change_us on (TIME_NEVER: no change), however late the
 * next reading is.  Clamped. */
void pacer_speed(struct pacer *self, uint32_t permille, int64_t change_us, uint32_t then,
                 int64_t real_ns);
/* While paused, or within such a run already: run on for `us`, then pause.  Else no-op. */
void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns);
/* How long from real_ns until cluster time is at least cluster_us, rounded up;
 * -1: not by itself (paused, or TIME_NEVER).  At most about an hour: ask again. */
int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns);

#endif
