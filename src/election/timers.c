#include "election/timers.h"

#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/quorum.h"

/* value * num / den, rounded up; in two parts, so that no product overflows. */
static int64_t scale_up(int64_t value, int64_t num, int64_t den) {
    return value / den * num + (value % den * num + den - 1) / den;
}

struct timers timers_derive(uint8_t nodes, enum quorum_policy policy, const struct timers *wanted) {
    REQUIRE(nodes >= NODES_MIN && nodes <= NODES_MAX);
    REQUIRE(wanted->drift_ppm >= 0 && wanted->drift_ppm <= DRIFT_PPM_MAX);
#define X(symbol, field, word, help) REQUIRE(wanted->field >= 0 && wanted->field <= TIMER_MAX_US);
    TIMERS(X)
#undef X
    const int64_t rho = wanted->drift_ppm;
    struct timers t = *wanted;
    if (t.hop_us == 0)
        t.hop_us = US_PER_MS;
    if (t.hop_timeout_us == 0)
        t.hop_timeout_us = time_max(t.hop_us * 5 / 2, 25 * US_PER_MS);
    const int64_t skipped = policy == QUORUM_MAJORITY ? time_max(1, (nodes - 1) / 2) : nodes - 1;
    t.ring_us = nodes * t.hop_us + skipped * t.hop_timeout_us;
    if (t.heartbeat_us == 0)
        t.heartbeat_us = time_max(2 * t.ring_us, 100 * US_PER_MS);
    if (t.lease_us == 0)
        t.lease_us = 2 * t.heartbeat_us + t.ring_us;
    if (t.promise_us == 0)
        t.promise_us = scale_up(t.lease_us, PPM_PER_ONE + rho, PPM_PER_ONE - rho);
    if (t.pre_vote_interval_us == 0)
        t.pre_vote_interval_us = 2 * t.ring_us;
    t.stagger_us = 2 * US_PER_MS;
    t.leader_write_us = t.heartbeat_us;
    return t;
}

bool timers_hold(const struct timers *self, enum timer_inequality inequality) {
    const int64_t rho = self->drift_ppm;
    switch (inequality) {
    case INEQUALITY_PROMISE_COVERS_LEASE:
        return self->promise_us >= scale_up(self->lease_us, PPM_PER_ONE + rho, PPM_PER_ONE - rho);
    case INEQUALITY_TIMEOUT_COVERS_HOP:
        return self->hop_timeout_us > 2 * self->hop_us;
    case INEQUALITY_LEASE_COVERS_HEARTBEAT:
        return self->lease_us > self->heartbeat_us + self->ring_us;
    case INEQUALITY_PRE_VOTE_COVERS_RING:
        return self->pre_vote_interval_us > self->ring_us;
    case INEQUALITY_HEARTBEAT_COVERS_RING:
        return self->heartbeat_us >= self->ring_us;
    case INEQUALITY_COUNT:
        break;
    }

    UNREACHABLE();
}

enum timer_inequality timers_broken(const struct timers *self) {
    unsigned i = 0;
    while (i < INEQUALITY_COUNT && timers_hold(self, (enum timer_inequality)i))
        i++;
    return (enum timer_inequality)i;
}

bool timers_outlast_a_loss(const struct timers *self) {
    return self->lease_us >= 2 * self->heartbeat_us + self->ring_us;
}

int64_t timers_duration_us(const struct timers *self, struct duration duration) {
    if (duration.unit == DURATION_US)
        return duration.amount;

    const int64_t of[DURATION_UNIT_COUNT] = {
        [DURATION_HOP] = self->hop_us,
        [DURATION_HOP_TIMEOUT] = self->hop_timeout_us,
        [DURATION_HEARTBEAT] = self->heartbeat_us,
        [DURATION_LEASE] = self->lease_us,
        [DURATION_PROMISE] = self->promise_us,
        [DURATION_PRE_VOTE_INTERVAL] = self->pre_vote_interval_us,
        [DURATION_RING] = self->ring_us,
    };
    REQUIRE(duration.unit < DURATION_UNIT_COUNT && duration.amount <= 1000 * 1000);

    const int64_t us = of[duration.unit];
    return us / 1000 * duration.amount + us % 1000 * duration.amount / 1000;
}

void timers_explain(const struct timers *self, enum timer_inequality inequality, int64_t tick_us,
                    struct text *out) {
#define X(symbol, formula, why) { formula, why },
    static const struct { const char *formula, *why; } rows[] = { TIMER_INEQUALITIES(X) };
#undef X
    const struct timer_value {
        const char *name;
        int64_t us;
    } shown[INEQUALITY_COUNT][4] = {
        { { "P", self->promise_us }, { "L", self->lease_us } },
        { { "TH", self->hop_timeout_us }, { "d", self->hop_us } },
        { { "L", self->lease_us }, { "H", self->heartbeat_us }, { "R", self->ring_us } },
        { { "E", self->pre_vote_interval_us }, { "R", self->ring_us } },
        { { "H", self->heartbeat_us }, { "R", self->ring_us } },
    };

    text_addf(out, "%s does not hold:", rows[inequality].formula);
    for (const struct timer_value *value = shown[inequality]; value->name != NULL; value++) {
        text_addf(out, "%s %s = ", value > shown[inequality] ? "," : "", value->name);
        if (tick_us == 0) {
            text_add(out, short_duration(value->us).data);
            continue;
        }
        const int64_t tenths = value->us * 10 / tick_us;
        text_addf(out, "%s tick%s", short_decimal(tenths, 10).data, tenths == 10 ? "" : "s");
    }
    if (inequality == INEQUALITY_PROMISE_COVERS_LEASE)
        text_addf(out, ", rho = %d ppm", (int)self->drift_ppm);
    text_addf(out, " (%s)", rows[inequality].why);
}

int64_t timers_recovery_us(const struct timers *self) {
    const int64_t elect_again_us = self->pre_vote_interval_us + 4 * self->ring_us;
    const int64_t raise_term_us = 2 * (self->heartbeat_us + self->ring_us);
    return self->lease_us + self->promise_us + time_max(elect_again_us, raise_term_us);
}

int64_t timers_half_connected_recovery_us(const struct timers *self) {
    return timers_recovery_us(self) + self->lease_us + self->promise_us;
}

int64_t timers_crash_recovery_us(const struct timers *self) {
    return self->promise_us + self->pre_vote_interval_us + 3 * self->ring_us;
}

int64_t timers_hand_over_us(const struct timers *self) {
    return 3 * self->ring_us;
}

int64_t timers_join_us(const struct timers *self) {
    return self->promise_us + self->heartbeat_us + self->ring_us;
}

int64_t timers_hold_off_us(const struct timers *self) {
    return scale_up(self->lease_us, PPM_PER_ONE, PPM_PER_ONE - self->drift_ppm);
}
