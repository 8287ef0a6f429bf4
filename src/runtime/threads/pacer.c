/* Cluster time (_us) as a linear function of real time (_ns), through the origin (real_ns,
 * cluster_us). */
#include "runtime/threads/pacer.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/network/make_event.h"
#include "core/trace/event.h"
#include "runtime/threads/sys.h"

#define WAIT_US_MAX (3600 * US_PER_S)
/* Readings multiply real time by speed; moving the origin this often keeps the product small. */
#define REBASE_NS (3600 * NS_PER_S)

void pacer_init(struct pacer *self, int64_t real_ns) {
    *self = (struct pacer){
        .paused = true,
        .permille = 1000,
        .change_us = TIME_NEVER,
        .real_ns = real_ns,
        .read_ns = real_ns,
        .limit_us = TIME_NEVER,
    };
}

/* Returns the real time at which it is cluster_us at the current speed, rounded up.  The factor
 * is 1000 for nanoseconds, times 1000 for permille. */
static int64_t real_at(const struct pacer *self, int64_t cluster_us) {
    const int64_t us = cluster_us - self->cluster_us;
    return self->real_ns + (us * NS_PER_MS + self->permille - 1) / self->permille;
}

/* Returns the cluster time at real_ns at the current speed, rounded down. */
static int64_t cluster_at(const struct pacer *self, int64_t real_ns) {
    return time_plus(self->cluster_us, (real_ns - self->real_ns) * self->permille / NS_PER_MS);
}

/* Applies the scheduled speed change as of its scheduled time, or of the origin if that is
 * later. */
static void apply_change(struct pacer *self) {
    if (self->change_us > self->cluster_us) {
        self->real_ns = real_at(self, self->change_us);
        self->cluster_us = self->change_us;
    }
    self->permille = self->later_permille;
    self->change_us = TIME_NEVER;
}

int64_t pacer_read(struct pacer *self, int64_t real_ns) {
    REQUIRE(real_ns >= self->read_ns);

    const int64_t gap_ns = real_ns - self->read_ns;
    self->read_ns = real_ns;
    if (self->paused)
        return self->cluster_us;
    if (gap_ns > PACER_GAP_NS) {
        /* Moving the origin by the gap keeps cluster time where it was.  A running cluster reads
         * the clock more often than PACER_GAP_NS (250 ms). */
        self->real_ns += gap_ns;
        self->skipped_ns += gap_ns;
    }

    if (self->change_us <= cluster_at(self, real_ns))
        apply_change(self);

    const int64_t now_us = time_min(cluster_at(self, real_ns), self->limit_us);
    if (now_us == self->limit_us) {
        self->paused = true;
        self->limit_us = TIME_NEVER;
    }

    /* Move the origin to now: a paused pacer returns cluster_us, and a distant origin would make
     * the product in cluster_at() large. */
    if (self->paused || real_ns - self->real_ns > REBASE_NS) {
        self->cluster_us = now_us;
        self->real_ns = real_ns;
    }

    return now_us;
}

/* Moves the origin to now, so that a change of speed or a pause does not affect the past. */
static void rebase(struct pacer *self, int64_t real_ns) {
    self->cluster_us = pacer_read(self, real_ns);
    self->real_ns = real_ns;
}

void pacer_pause(struct pacer *self, bool paused, int64_t real_ns) {
    rebase(self, real_ns);
    self->paused = paused;
    self->limit_us = TIME_NEVER;
}

void pacer_set_speed(struct pacer *self, uint32_t permille, int64_t change_us,
                     uint32_t later_permille, int64_t real_ns) {
    rebase(self, real_ns);
    /* The bounds keep a speed above 0, by which real_at() divides, and the products small. */
    self->permille = (uint32_t)time_min(time_max(permille, PACER_PERMILLE_MIN), PACER_PERMILLE_MAX);
    self->later_permille =
        (uint32_t)time_min(time_max(later_permille, PACER_PERMILLE_MIN), PACER_PERMILLE_MAX);
    self->change_us = change_us;
}

void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns) {
    rebase(self, real_ns);
    if (us <= 0 || (!self->paused && self->limit_us == TIME_NEVER))
        return;

    const int64_t from_us = self->paused ? self->cluster_us : self->limit_us;
    self->paused = false;
    /* time_plus() saturates at TIME_NEVER, which would mean that there is no limit. */
    self->limit_us = time_min(time_plus(from_us, us), TIME_NEVER - 1);
}

void pacer_report_gap(struct pacer *self, int64_t now_us, struct event_sink *sink) {
    struct event event;
    if (self->skipped_ns == 0)
        return;

    make_event(&event, now_us, EVENT_CLOCK, NODE_NONE);
    event.skipped_us = self->skipped_ns / 1000;
    self->skipped_ns = 0;
    sink->put(sink, &event);
}

int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns) {
    if (self->paused || cluster_us == TIME_NEVER || cluster_us > self->limit_us)
        return -1;

    /* Work on a copy, and apply the scheduled speed change if it precedes the target. */
    struct pacer copy = *self;
    if (copy.change_us <= cluster_at(&copy, real_ns))
        apply_change(&copy);
    cluster_us = time_min(cluster_us, cluster_at(&copy, real_ns) + WAIT_US_MAX);
    if (cluster_us > copy.change_us)
        apply_change(&copy);
    if (cluster_us <= copy.cluster_us)
        return 0;

    return time_max(real_at(&copy, cluster_us) - real_ns, 0);
}
