/* Timer defaults, inequalities and recovery bounds.  See election/timers.h for the symbols. */
#include "core/election/timers.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"

/* Returns value * num / den, rounded up, without overflowing the product. */
static int64_t scale_rounding_up(int64_t value, int64_t num, int64_t den) {
    return value / den * num + (value % den * num + den - 1) / den;
}

struct timers timers_derive(uint8_t nodes, enum quorum_policy policy,
                            const struct timers *requested) {
    REQUIRE(nodes >= 1 && nodes <= NODES_MAX);
    REQUIRE(requested->drift_ppm >= 0 && requested->drift_ppm <= DRIFT_PPM_MAX);
#define X(symbol, field, name, help)                                                               \
    REQUIRE(requested->field >= 0 && requested->field <= TIMER_MAX_US);
    TIMERS(X)
#undef X
    const int64_t rho = requested->drift_ppm;
    struct timers timers = *requested;

    /* The hop timeout covers a round trip, with a margin and a minimum for busy machines. */
    if (timers.hop_us == 0)
        timers.hop_us = US_PER_MS;
    if (timers.hop_timeout_us == 0)
        timers.hop_timeout_us = time_max(timers.hop_us * 5 / 2, 25 * US_PER_MS);

    /* A round takes one hop per node, plus one timeout per failed node that the quorum
     * tolerates. */
    const int64_t skipped = policy == QUORUM_MAJORITY ? time_max(1, (nodes - 1) / 2) : nodes - 1;
    timers.round_us = nodes * timers.hop_us + skipped * timers.hop_timeout_us;

    /* A lease must survive one lost heartbeat, and a vote on a fast clock must outlast a lease on a
     * slow clock.  H and E must cover one round; 2R leaves a margin. */
    if (timers.heartbeat_us == 0)
        timers.heartbeat_us = time_max(2 * timers.round_us, 100 * US_PER_MS);
    if (timers.lease_us == 0)
        timers.lease_us = 2 * timers.heartbeat_us + timers.round_us;
    if (timers.vote_timeout_us == 0)
        timers.vote_timeout_us =
            scale_rounding_up(timers.lease_us, PPM_PER_ONE + rho, PPM_PER_ONE - rho);

    if (timers.pre_vote_interval_us == 0)
        timers.pre_vote_interval_us = 2 * timers.round_us;
    /* Not configurable. */
    timers.stagger_us = 2 * US_PER_MS;
    timers.leader_write_us = timers.heartbeat_us;
    return timers;
}

bool timers_satisfy(const struct timers *self, enum timer_inequality inequality) {
    const int64_t rho = self->drift_ppm;
    switch (inequality) {
    case INEQUALITY_VOTE_COVERS_LEASE:
        return self->vote_timeout_us >=
               scale_rounding_up(self->lease_us, PPM_PER_ONE + rho, PPM_PER_ONE - rho);
    case INEQUALITY_TIMEOUT_COVERS_HOP:
        return self->hop_timeout_us > 2 * self->hop_us;
    case INEQUALITY_LEASE_COVERS_HEARTBEAT:
        return self->lease_us > self->heartbeat_us + self->round_us;
    case INEQUALITY_PRE_VOTE_COVERS_RING:
        return self->pre_vote_interval_us > self->round_us;
    case INEQUALITY_HEARTBEAT_COVERS_RING:
        return self->heartbeat_us >= self->round_us;
    case INEQUALITY_COUNT:
        break;
    }

    UNREACHABLE();
}

enum timer_inequality timers_first_violation(const struct timers *self) {
    unsigned i = 0;
    while (i < INEQUALITY_COUNT && timers_satisfy(self, (enum timer_inequality)i))
        i++;
    return (enum timer_inequality)i;
}

bool timers_tolerate_lost_heartbeat(const struct timers *self) {
    return self->lease_us >= 2 * self->heartbeat_us + self->round_us;
}

int64_t timers_duration_us(const struct timers *self, struct duration duration) {
    if (duration.unit == DURATION_US)
        return duration.amount;

    const int64_t unit_us[DURATION_UNIT_COUNT] = {
        [DURATION_HOP] = self->hop_us,
        [DURATION_HOP_TIMEOUT] = self->hop_timeout_us,
        [DURATION_HEARTBEAT] = self->heartbeat_us,
        [DURATION_LEASE] = self->lease_us,
        [DURATION_VOTE_TIMEOUT] = self->vote_timeout_us,
        [DURATION_PRE_VOTE_INTERVAL] = self->pre_vote_interval_us,
        [DURATION_RING] = self->round_us,
    };
    REQUIRE(duration.unit < DURATION_UNIT_COUNT && duration.amount <= 1000 * 1000);

    const int64_t us = unit_us[duration.unit];
    /* Split the product to avoid overflow. */
    return us / 1000 * duration.amount + us % 1000 * duration.amount / 1000;
}

void timers_describe_inequality(const struct timers *self, enum timer_inequality inequality,
                                int64_t tick_us, struct text *out) {
#define X(symbol, formula, description) description,
    static const char *const descriptions[] = { TIMER_INEQUALITIES(X) };
#undef X
    /* The timers to show for each inequality, in the order of the enum.  A NULL name ends a row. */
    const struct timer_value {
        const char *name;
        int64_t us;
    } shown[INEQUALITY_COUNT][4] = {
        { { "vote-timeout", self->vote_timeout_us }, { "lease", self->lease_us } },
        { { "hop-timeout", self->hop_timeout_us }, { "hop", self->hop_us } },
        { { "lease", self->lease_us },
          { "heartbeat", self->heartbeat_us },
          { "round", self->round_us } },
        { { "pre-vote-interval", self->pre_vote_interval_us }, { "round", self->round_us } },
        { { "heartbeat", self->heartbeat_us }, { "round", self->round_us } },
    };

    text_appendf(out, "%s:", descriptions[inequality]);
    for (const struct timer_value *value = shown[inequality]; value->name != NULL; value++) {
        text_appendf(out, "%s %s ", value > shown[inequality] ? "," : "", value->name);
        if (tick_us == 0) {
            text_append(out, short_duration(value->us).data);
            continue;
        }

        /* Ticks are the model checker's time steps.  Print one decimal. */
        const int64_t tenths = value->us * 10 / tick_us;
        text_appendf(out, "%s tick%s", short_decimal(tenths, 10).data, tenths == 10 ? "" : "s");
    }

    if (inequality == INEQUALITY_VOTE_COVERS_LEASE)
        text_appendf(out, ", drift %d ppm", (int)self->drift_ppm);
}

int64_t timers_recovery_us(const struct timers *self) {
    const int64_t elect_again_us = self->pre_vote_interval_us + 4 * self->round_us;
    const int64_t raise_term_us = 2 * (self->heartbeat_us + self->round_us);
    return self->lease_us + self->vote_timeout_us + time_max(elect_again_us, raise_term_us);
}

int64_t timers_partial_partition_recovery_us(const struct timers *self) {
    return timers_recovery_us(self) + self->lease_us + self->vote_timeout_us;
}

int64_t timers_crash_recovery_us(const struct timers *self) {
    return self->vote_timeout_us + self->pre_vote_interval_us + 3 * self->round_us;
}

int64_t timers_handover_us(const struct timers *self) {
    return 3 * self->round_us;
}

int64_t timers_join_delay_us(const struct timers *self) {
    return self->vote_timeout_us + self->heartbeat_us + self->round_us;
}

int64_t timers_membership_delay_us(const struct timers *self) {
    return scale_rounding_up(self->lease_us, PPM_PER_ONE, PPM_PER_ONE - self->drift_ppm);
}
