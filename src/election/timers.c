/* The timers of the built-in election: their defaults, the inequalities between them, and the
 * bounds on recovery that follow.
 *
 * d is the delay of one hop between neighbours, and TH the timeout after which a silent
 * neighbour is skipped.  R is the longest round of the ring.  H is the time between heartbeats,
 * and E that between a node's pre-votes.  L is the length of a lease, and P that of a voter's
 * promise to vote for no other node.  rho is how far the rate of a clock may be off.
 *
 * In struct timers, hop_us is d, ring_us is R and drift_ppm is rho.  stagger_us is how much longer
 * each node waits before a pre-vote than the one before it, and leader_write_us the time between a
 * leader's writes.
 */
#include "election/timers.h"

#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/quorum.h"

/* Returns value * num / den, rounded up.  It works in two parts, so that no product overflows. */
static int64_t scale_up(int64_t value, int64_t num, int64_t den) {
    return value / den * num + (value % den * num + den - 1) / den;
}

/* Returns *wanted with a default for every timer that is 0, each derived from those before it. */
struct timers timers_derive(uint8_t nodes, enum quorum_policy policy, const struct timers *wanted) {
    REQUIRE(nodes >= NODES_MIN && nodes <= NODES_MAX);
    REQUIRE(wanted->drift_ppm >= 0 && wanted->drift_ppm <= DRIFT_PPM_MAX);
#define X(symbol, field, word, help) REQUIRE(wanted->field >= 0 && wanted->field <= TIMER_MAX_US);
    TIMERS(X)
#undef X
    const int64_t rho = wanted->drift_ppm;
    struct timers timers = *wanted;

    /* A hop's timeout covers the way there and back, with a margin and a floor for a busy
     * machine. */
    if (timers.hop_us == 0)
        timers.hop_us = US_PER_MS;
    if (timers.hop_timeout_us == 0)
        timers.hop_timeout_us = time_max(timers.hop_us * 5 / 2, 25 * US_PER_MS);

    /* A round takes a hop for each node, and a timeout for each dead node that a quorum can
     * spare. */
    const int64_t skipped = policy == QUORUM_MAJORITY ? time_max(1, (nodes - 1) / 2) : nodes - 1;
    timers.ring_us = nodes * timers.hop_us + skipped * timers.hop_timeout_us;

    /* A lease outlasts one lost heartbeat, and a promise on a fast clock a lease on a slow one.
     * H and E must cover a round of the ring; twice R leaves a margin. */
    if (timers.heartbeat_us == 0)
        timers.heartbeat_us = time_max(2 * timers.ring_us, 100 * US_PER_MS);
    if (timers.lease_us == 0)
        timers.lease_us = 2 * timers.heartbeat_us + timers.ring_us;
    if (timers.promise_us == 0)
        timers.promise_us = scale_up(timers.lease_us, PPM_PER_ONE + rho, PPM_PER_ONE - rho);

    if (timers.pre_vote_interval_us == 0)
        timers.pre_vote_interval_us = 2 * timers.ring_us;
    /* These two cannot be chosen, like R above. */
    timers.stagger_us = 2 * US_PER_MS;
    timers.leader_write_us = timers.heartbeat_us;
    return timers;
}

/* Do the timers satisfy this inequality?  TIMER_INEQUALITIES says what each is for. */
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

/* Returns the first inequality that does not hold, or INEQUALITY_COUNT if all do. */
enum timer_inequality timers_broken(const struct timers *self) {
    unsigned i = 0;
    while (i < INEQUALITY_COUNT && timers_hold(self, (enum timer_inequality)i))
        i++;
    return (enum timer_inequality)i;
}

bool timers_outlast_a_loss(const struct timers *self) {
    return self->lease_us >= 2 * self->heartbeat_us + self->ring_us;
}

/* Converts a duration such as "2.5P" to microseconds.  Unless its unit is microseconds, its
 * amount is in thousandths of a timer. */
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
    /* The amount may be at most a thousand times the timer. */
    REQUIRE(duration.unit < DURATION_UNIT_COUNT && duration.amount <= 1000 * 1000);

    const int64_t us = of[duration.unit];
    /* In two parts, so that no product overflows. */
    return us / 1000 * duration.amount + us % 1000 * duration.amount / 1000;
}

/* Adds to *out what the inequality demands, with the values of its timers.
 * If tick_us is not 0, the values are shown in ticks of that length. */
void timers_explain(const struct timers *self, enum timer_inequality inequality, int64_t tick_us,
                    struct text *out) {
#define X(symbol, formula, words) words,
    static const char *const demands[] = { TIMER_INEQUALITIES(X) };
#undef X
    /* The timers to show for each inequality, in the order of the enum.  A NULL name ends a row. */
    const struct timer_value {
        const char *name;
        int64_t us;
    } shown[INEQUALITY_COUNT][4] = {
        { { "vote-timeout", self->promise_us }, { "lease", self->lease_us } },
        { { "hop-timeout", self->hop_timeout_us }, { "hop", self->hop_us } },
        { { "lease", self->lease_us },
          { "heartbeat", self->heartbeat_us },
          { "round", self->ring_us } },
        { { "pre-vote-interval", self->pre_vote_interval_us }, { "round", self->ring_us } },
        { { "heartbeat", self->heartbeat_us }, { "round", self->ring_us } },
    };

    text_addf(out, "%s:", demands[inequality]);
    for (const struct timer_value *value = shown[inequality]; value->name != NULL; value++) {
        text_addf(out, "%s %s ", value > shown[inequality] ? "," : "", value->name);
        if (tick_us == 0) {
            text_add(out, short_duration(value->us).data);
            continue;
        }

        /* Ticks are the model checker's steps of time.  They are shown to one decimal. */
        const int64_t tenths = value->us * 10 / tick_us;
        text_addf(out, "%s tick%s", short_decimal(tenths, 10).data, tenths == 10 ? "" : "s");
    }

    if (inequality == INEQUALITY_PROMISE_COVERS_LEASE)
        text_addf(out, ", drift %d ppm", (int)self->drift_ppm);
}

/* Returns the longest time without an agreed leader once faults have stopped.  A candidate may
 * go on for L, and its promise last P more.  Then follows either a new election, or two
 * heartbeats in which the leader learns of a higher term and takes it. */
int64_t timers_recovery_us(const struct timers *self) {
    const int64_t elect_again_us = self->pre_vote_interval_us + 4 * self->ring_us;
    const int64_t raise_term_us = 2 * (self->heartbeat_us + self->ring_us);
    return self->lease_us + self->promise_us + time_max(elect_again_us, raise_term_us);
}

/* Where links are cut one way, two candidates may split the votes once, which costs L + P more. */
int64_t timers_half_connected_recovery_us(const struct timers *self) {
    return timers_recovery_us(self) + self->lease_us + self->promise_us;
}

/* After a leader's crash the promises to it must end; then an election takes at most E + 3R. */
int64_t timers_crash_recovery_us(const struct timers *self) {
    return self->promise_us + self->pre_vote_interval_us + 3 * self->ring_us;
}

/* After a resignation a release, a pre-vote and a heartbeat each go round the ring once. */
int64_t timers_hand_over_us(const struct timers *self) {
    return 3 * self->ring_us;
}

/* A revived node becomes a member only after it has abstained for P and a heartbeat has come
 * round. */
int64_t timers_join_us(const struct timers *self) {
    return self->promise_us + self->heartbeat_us + self->ring_us;
}

/* Two changes of the membership lie at least as far apart as a lease lasts on the slowest clock. */
int64_t timers_hold_off_us(const struct timers *self) {
    return scale_up(self->lease_us, PPM_PER_ONE, PPM_PER_ONE - self->drift_ppm);
}
