#include "threads.h"

#define WAIT_US_MAX (INT64_C(3600) * US_PER_S)
/* Readings are products of real time and speed; this far apart they stay small. */
#define REBASE_NS (INT64_C(3600) * 1000 * 1000 * 1000)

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

/* Real time until so much cluster time has passed, rounded up. */
static int64_t real_of(int64_t us, uint32_t permille) {
    return (us * INT64_C(1000000) + permille - 1) / permille;
}

/* On to the moment at which the speed changes; one that has passed when it is told is now. */
static void pass_change(struct pacer *self) {
    if (self->change_us > self->cluster_us) {
        self->real_ns += real_of(self->change_us - self->cluster_us, self->permille);
        self->cluster_us = self->change_us;
    }
    self->permille = self->then;
    self->change_us = TIME_NEVER;
}

/* The speed changes at its moment, not when somebody notices. */
static void change_speed(struct pacer *self, int64_t real_ns) {
    const int64_t elapsed_us = (real_ns - self->real_ns) * self->permille / INT64_C(1000000);
    if (self->change_us - self->cluster_us <= elapsed_us) pass_change(self);
}

static int64_t cluster_at(const struct pacer *self, int64_t real_ns) {
    const int64_t elapsed_us = (real_ns - self->real_ns) * self->permille / INT64_C(1000000);
    if (self->limit_us - self->cluster_us < elapsed_us) return self->limit_us;
    return self->cluster_us + elapsed_us;
}

int64_t pacer_read(struct pacer *self, int64_t real_ns) {
    REQUIRE(real_ns >= self->read_ns);
    const int64_t gap_ns = real_ns - self->read_ns;
    self->read_ns = real_ns;
    if (self->paused) return self->cluster_us;
    if (gap_ns > PACER_GAP_NS) {
        self->real_ns += gap_ns;
        self->left_out_ns += gap_ns;
    }
    change_speed(self, real_ns);
    const int64_t now_us = cluster_at(self, real_ns);
    if (now_us == self->limit_us) {
        self->paused = true;
        self->limit_us = TIME_NEVER;
    }
    if (self->paused || real_ns - self->real_ns > REBASE_NS) {
        self->cluster_us = now_us;
        self->real_ns = real_ns;
    }
    return now_us;
}

static void rebase(struct pacer *self, int64_t real_ns) {
    self->cluster_us = pacer_read(self, real_ns);
    self->real_ns = real_ns;
}

void pacer_pause(struct pacer *self, bool paused, int64_t real_ns) {
    rebase(self, real_ns);
    self->paused = paused;
    self->limit_us = TIME_NEVER;
}

static uint32_t clamped(uint32_t permille) {
    if (permille < PACER_PERMILLE_MIN) return PACER_PERMILLE_MIN;
    return permille > PACER_PERMILLE_MAX ? PACER_PERMILLE_MAX : permille;
}

void pacer_speed(struct pacer *self, uint32_t permille, int64_t change_us, uint32_t then,
                 int64_t real_ns) {
    rebase(self, real_ns);
    self->permille = clamped(permille);
    self->change_us = change_us;
    self->then = clamped(then);
}

void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns) {
    rebase(self, real_ns);
    if (us <= 0 || (!self->paused && self->limit_us == TIME_NEVER)) return;
    const int64_t from_us = self->paused ? self->cluster_us : self->limit_us;
    self->paused = false;
    self->limit_us = us > TIME_NEVER - 1 - from_us ? TIME_NEVER - 1 : from_us + us;
}

int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns) {
    if (self->paused || cluster_us == TIME_NEVER || cluster_us > self->limit_us) {
        /* A limit is reached without anybody's doing; whoever reads then sees the pause. */
        return -1;
    }
    struct pacer then = *self;
    change_speed(&then, real_ns);
    const int64_t most_us = cluster_at(&then, real_ns) + WAIT_US_MAX;
    if (cluster_us > most_us) cluster_us = most_us;
    if (cluster_us > then.change_us) pass_change(&then);
    if (cluster_us <= then.cluster_us) return 0;
    const int64_t at_ns = then.real_ns + real_of(cluster_us - then.cluster_us, then.permille);
    return at_ns > real_ns ? at_ns - real_ns : 0;
}
