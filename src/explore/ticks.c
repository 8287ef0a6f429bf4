/* The timers of an exploration, in ticks, and the local states it may start from. */
#include "base/macros.h"
#include "base/node.h"
#include "base/require.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/quorum.h"
#include "election/rules.h"
#include "election/timers.h"
#include "explore/config.h"
#include "explore/election_model.h"
#include "explore/search_election.h"

enum { UNITS_MAX = 250, START_TERMS = 2 };

#define X(symbol, name, count, help) name,
const char *const bound_names[] = { BOUNDS(X) };
#undef X

const char *const reduction_names[] = {
    [REDUCE_ACKS] = "acks",
    [REDUCE_DEAD_ACKS] = "dead acks",
    [REDUCE_DEAD_MESSAGES] = "dead tokens",
    [REDUCE_SAFE_HOPS] = "safe hops",
    [REDUCE_JUMP] = "time jump",
    [REDUCE_TERMS] = "relative terms",
    [REDUCE_HOPS] = "order of hops",
    [REDUCE_ORDER] = "order of steps",
    [REDUCE_CUTS] = "idle cuts",
};

/* value * times / over, rounded up. */
static int64_t scale(int64_t value, int64_t times, int64_t over) {
    return (value * times + over - 1) / over;
}

/* Like timers_derive(), but in units, and the smallest whole numbers that satisfy every
 * inequality: each extra unit multiplies the states.
 *
 * A heartbeat must not reach a node in the very tick in which that node gives up on the last of the
 * dead: it could take the older token's place for ever.  Where hops take time, N*d prevents that.
 * With d = 0, H must be longer than R, unless all but one may be dead (then no node waits all R).
 */
static struct timers derive(const struct explore_config *config, int64_t tick) {
    const struct explore_ticks *ticks = &config->ticks;
    struct timers t = {
        .hop_us = ticks->hop * tick,
        .hop_timeout_us = ticks->hop_timeout * tick,
        .heartbeat_us = ticks->heartbeat * tick,
        .lease_us = ticks->lease * tick,
        .promise_us = ticks->promise * tick,
        .pre_vote_interval_us = ticks->stand * tick,
        .drift_ppm = config->drift ? DRIFT_PPM : 0,
    };
    const int64_t exact = PPM_PER_ONE, fast = exact + t.drift_ppm, slow = exact - t.drift_ppm;
    const int64_t nodes = config->elect.nodes, minority = time_max(1, (nodes - 1) / 2);
    const int64_t unreachable = config->elect.policy == QUORUM_MAJORITY ? minority : nodes - 1;

    if (t.hop_timeout_us == 0)
        t.hop_timeout_us = scale(2 * t.hop_us, fast, exact) + tick;
    const int64_t timeout = scale(t.hop_timeout_us, exact, slow * tick) * tick; /* whole ticks */
    t.ring_us = nodes * t.hop_us + unreachable * timeout;
    const int64_t ring = scale(t.ring_us, fast, exact);
    const int64_t slack = unreachable < nodes - 1 && t.hop_us == 0 ? tick : 0;
    const int64_t beat = scale(t.ring_us + slack, fast, exact);
    if (t.heartbeat_us == 0)
        t.heartbeat_us = time_max(2 * tick, beat);
    if (t.lease_us == 0)
        t.lease_us = 2 * t.heartbeat_us + ring;
    if (t.pre_vote_interval_us == 0)
        t.pre_vote_interval_us = scale(ring + 1, 1, tick) * tick;

    t.leader_write_us = t.heartbeat_us;

    /* The hold-off, L/(1-rho), must be a whole number; so must L/2 when that rule is broken. */
    if (config->drift)
        t.lease_us = scale(t.lease_us, 1, 4) * 4;
    if (rule_broken(config->elect.broken, RULE_LEASE_WITHIN_PROMISE))
        t.lease_us += t.lease_us % 2;
    if (t.promise_us == 0)
        t.promise_us = scale(t.lease_us, fast, slow);

    return t;
}

bool explore_configure(struct explore_config *self, int64_t unit_us) {
    static const uint8_t order[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    REQUIRE(self->elect.nodes >= NODES_MIN && self->elect.nodes <= EXPLORE_NODES_MAX);

    const int64_t tick = self->drift ? 5 : 1;
    self->unit_us = unit_us;
    self->tick_us = tick * unit_us;
    if (!terms_only_rise(self))
        self->reductions &= (uint16_t) ~(1 << REDUCE_TERMS);

    elect_ring(&self->elect, order, self->elect.nodes);

    struct timers *t = &self->elect.timers;
    *t = derive(self, tick);
    int64_t *const all[] = { &t->hop_us,   &t->hop_timeout_us, &t->heartbeat_us,
                             &t->lease_us, &t->promise_us,     &t->pre_vote_interval_us,
                             &t->ring_us,  &t->leader_write_us };
    int64_t longest_us = 0;

    for (size_t i = 0; i < COUNT_OF(all); i++) {
        *all[i] *= unit_us;
        longest_us = time_max(longest_us, *all[i]);
    }

    self->intact = self->elect.policy != QUORUM_NONE && self->elect.broken.bits == 0 &&
                   timers_hold(t, INEQUALITY_PROMISE_COVERS_LEASE);
    longest_us = time_max(longest_us, time_max(timers_join_us(t), timers_hold_off_us(t)));
    return self->ticks.hop <= DELAY_TICKS_MAX && longest_us <= UNITS_MAX * unit_us;
}

/* ---- start states ----
 *
 * Normally there is one: all nodes start at once with empty storage.  With `drift` there is one for
 * each assignment of fast and slow clocks.  With `any`, each node is also in any local state: it
 * has never voted, is bound to any node for any time, or is ELECTED.  None holds a lease, since
 * that rests on the promises of others.  The index of a start state is a mixed-radix number. */

struct choices {
    uint64_t bound, all; /* local states in which a follower is bound; all local states */
};

static struct choices count_choices(const struct explore_config *config) {
    const uint64_t promises = (uint64_t)(config->elect.timers.promise_us / config->unit_us) + 1;
    const uint64_t elected = 2 * START_TERMS * promises, bound = elected * config->elect.nodes;
    return (struct choices){ bound, 2 + bound + elected };
}

uint64_t explore_starts(const struct explore_config *config) {
    const uint64_t choices = count_choices(config).all;
    uint64_t count = config->drift ? UINT64_C(1) << config->elect.nodes : 1;
    for (int i = 0; config->any && i < config->elect.nodes; i++) {
        if (count > UINT64_MAX / choices)
            return UINT64_MAX;
        count *= choices;
    }

    return count;
}

static uint64_t take_digit(uint64_t *number, uint64_t radix) {
    const uint64_t digit = *number % radix;
    *number /= radix;
    return digit;
}

void explore_any_state(const struct explore_config *config, uint64_t *index, struct elect *elect) {
    const struct choices choices = count_choices(config);
    uint64_t choice = take_digit(index, choices.all);
    if (choice == 1)
        elect->pre_vote_us = 0;
    if (choice < 2)
        return;

    const bool elected = choice - 2 >= choices.bound;
    choice -= elected ? 2 + choices.bound : 2;
    const bool odd = take_digit(&choice, 2) == 1;
    elect->hard_state.term = (uint32_t)take_digit(&choice, START_TERMS) + 1;
    elect->hard_state.voted =
        elected ? elect->me : (uint8_t)take_digit(&choice, config->elect.nodes);
    elect->promise_us = (int64_t)choice * config->unit_us;
    if (elected) { /* just now, or so long ago that it is about to give up */
        elect->role = ROLE_CANDIDATE;
        elect->candidate_since_us = odd ? config->unit_us - config->elect.timers.lease_us : 0;
        elect->heartbeat_us = 0;
    } else if (odd) { /* it has just stood for election */
        elect->pre_vote_us = 0;
    }
}
