/* Cluster time (_us) is a linear function of real time (_ns) that passes through the origin
 * (origin_real_ns, origin_cluster_us). */
#include "runtime/threads/cluster_clock.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/network/make_event.h"
#include "core/trace/event.h"
#include "runtime/threads/sys.h"

#define WAIT_US_MAX (3600 * US_PER_S)
/* Readings multiply real time by speed; moving the origin this often keeps the product small. */
#define REBASE_NS (3600 * NS_PER_S)

void cluster_clock_init(struct cluster_clock *self, int64_t real_ns) {
    *self = (struct cluster_clock){
        .paused = true,
        .speed_permille = 1000,
        .change_us = TIME_NEVER,
        .origin_real_ns = real_ns,
        .last_read_ns = real_ns,
        .pause_at_us = TIME_NEVER,
    };
}

/* Returns the real time at which it is cluster_us at the current speed, rounded up.  The factor
 * is 1000 for nanoseconds, times 1000 for permille. */
static int64_t real_ns_at(const struct cluster_clock *self, int64_t cluster_us) {
    const int64_t us = cluster_us - self->origin_cluster_us;
    return self->origin_real_ns +
           (us * NS_PER_MS + self->speed_permille - 1) / self->speed_permille;
}

static int64_t cluster_us_at(const struct cluster_clock *self, int64_t real_ns) {
    return time_plus(self->origin_cluster_us,
                     (real_ns - self->origin_real_ns) * self->speed_permille / NS_PER_MS);
}

/* Applies the scheduled speed change as of its scheduled time, or of the origin if that is
 * later. */
static void apply_speed_change(struct cluster_clock *self) {
    if (self->change_us > self->origin_cluster_us) {
        self->origin_real_ns = real_ns_at(self, self->change_us);
        self->origin_cluster_us = self->change_us;
    }
    self->speed_permille = self->later_speed_permille;
    self->change_us = TIME_NEVER;
}

int64_t cluster_clock_read(struct cluster_clock *self, int64_t real_ns) {
    REQUIRE(real_ns >= self->last_read_ns);

    const int64_t gap_ns = real_ns - self->last_read_ns;
    self->last_read_ns = real_ns;
    if (self->paused)
        return self->origin_cluster_us;
    if (gap_ns > CLUSTER_CLOCK_GAP_NS) {
        /* Moving the origin by the gap keeps cluster time where it was.  A running cluster reads
         * the clock more often than CLUSTER_CLOCK_GAP_NS (250 ms). */
        self->origin_real_ns += gap_ns;
        self->skipped_ns += gap_ns;
    }

    if (self->change_us <= cluster_us_at(self, real_ns))
        apply_speed_change(self);

    const int64_t now_us = time_min(cluster_us_at(self, real_ns), self->pause_at_us);
    if (now_us == self->pause_at_us) {
        self->paused = true;
        self->pause_at_us = TIME_NEVER;
    }

    /* Move the origin to now.  A paused clock returns origin_cluster_us, and a distant origin would
     * make the product in cluster_us_at() large. */
    if (self->paused || real_ns - self->origin_real_ns > REBASE_NS) {
        self->origin_cluster_us = now_us;
        self->origin_real_ns = real_ns;
    }

    return now_us;
}

/* Moves the origin to now, so that a change of speed or a pause does not affect the past. */
static void rebase(struct cluster_clock *self, int64_t real_ns) {
    self->origin_cluster_us = cluster_clock_read(self, real_ns);
    self->origin_real_ns = real_ns;
}

void cluster_clock_pause(struct cluster_clock *self, bool paused, int64_t real_ns) {
    rebase(self, real_ns);
    self->paused = paused;
    self->pause_at_us = TIME_NEVER;
}

void cluster_clock_set_speed(struct cluster_clock *self, uint32_t speed_permille, int64_t change_us,
                             uint32_t later_speed_permille, int64_t real_ns) {
    rebase(self, real_ns);
    /* The bounds keep a speed above 0, by which real_ns_at() divides, and the products small. */
    self->speed_permille =
        (uint32_t)time_min(time_max(speed_permille, SPEED_PERMILLE_MIN), SPEED_PERMILLE_MAX);
    self->later_speed_permille =
        (uint32_t)time_min(time_max(later_speed_permille, SPEED_PERMILLE_MIN), SPEED_PERMILLE_MAX);
    self->change_us = change_us;
}

void cluster_clock_run_for(struct cluster_clock *self, int64_t us, int64_t real_ns) {
    rebase(self, real_ns);
    if (us <= 0 || (!self->paused && self->pause_at_us == TIME_NEVER))
        return;

    const int64_t from_us = self->paused ? self->origin_cluster_us : self->pause_at_us;
    self->paused = false;
    /* time_plus() saturates at TIME_NEVER, which would mean that there is no limit. */
    self->pause_at_us = time_min(time_plus(from_us, us), TIME_NEVER - 1);
}

void cluster_clock_report_gap(struct cluster_clock *self, int64_t now_us, struct event_sink *sink) {
    struct event event;
    if (self->skipped_ns == 0)
        return;

    make_event(&event, now_us, EVENT_CLOCK, NODE_NONE);
    event.skipped_us = self->skipped_ns / 1000;
    self->skipped_ns = 0;
    sink->put(sink, &event);
}

int64_t cluster_clock_wait_ns(const struct cluster_clock *self, int64_t cluster_us,
                              int64_t real_ns) {
    if (self->paused || cluster_us == TIME_NEVER || cluster_us > self->pause_at_us)
        return -1;

    struct cluster_clock copy = *self;
    if (copy.change_us <= cluster_us_at(&copy, real_ns))
        apply_speed_change(&copy);
    cluster_us = time_min(cluster_us, cluster_us_at(&copy, real_ns) + WAIT_US_MAX);
    if (cluster_us > copy.change_us)
        apply_speed_change(&copy);
    if (cluster_us <= copy.origin_cluster_us)
        return 0;

    return time_max(real_ns_at(&copy, cluster_us) - real_ns, 0);
}
