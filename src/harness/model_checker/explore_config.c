/* Derives the timers of the model and enumerates its initial states.
 *
 * Time passes in ticks.  A tick is one unit, or five if clocks drift by rho = 1/5.  N is the number
 * of nodes, d the delay of a hop, R the longest round of the ring, H the interval of heartbeats and
 * L the lease.
 */
#include "harness/model_checker/explore_config.h"

#include <stdckdint.h>
#include <stddef.h>

#include "harness/model_checker/explore_state.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

enum {
    UNITS_MAX = 250, /* the longest timer; a packed state has one byte for it */
    START_TERMS = 2, /* a node that has voted starts in term 1 or 2 */
};

#define X(symbol, name, count, help) name,
const char *const bound_names[] = { BOUNDS(X) };
#undef X

static int64_t scale_round_up(int64_t value, int64_t numerator, int64_t denominator) {
    return (value * numerator + denominator - 1) / denominator;
}

/* Like timers_derive(), but in units, and with the smallest integers that satisfy every inequality:
 * each extra unit multiplies the number of states.
 *
 * A heartbeat must not reach a node in the tick in which its last hop to a down node times out, or
 * it could replace the older heartbeat forever.  If hops take time, N*d prevents that.  With d = 0,
 * H must exceed R, unless all nodes but one may be down (then no node waits all of R).
 */
static struct timers derive_timers(const struct explore_config *config, int64_t tick) {
    const struct explore_ticks *ticks = &config->ticks;
    struct timers timers = {
        .hop_us = ticks->hop * tick,
        .hop_timeout_us = ticks->hop_timeout * tick,
        .heartbeat_us = ticks->heartbeat * tick,
        .lease_us = ticks->lease * tick,
        .vote_timeout_us = ticks->vote_timeout * tick,
        .pre_vote_interval_us = ticks->pre_vote_interval * tick,
        .drift_ppm = config->has_drift ? DRIFT_PPM : 0,
    };
    /* Clock rates in ppm.  Timers run on the nodes' clocks: scaling a real time by `fast` gives a
     * timer that lasts at least that long, and scaling a timer by 1/`slow` gives its longest real
     * duration. */
    const int64_t exact = PPM_PER_ONE, fast = exact + timers.drift_ppm,
                  slow = exact - timers.drift_ppm;
    /* A round must succeed although it waits a timeout for each of `unreachable` nodes. */
    const int64_t nodes = config->cluster.node_count, minority = time_max(1, (nodes - 1) / 2);
    const int64_t unreachable = config->cluster.policy == QUORUM_MAJORITY ? minority : nodes - 1;

    /* The hop timeout exceeds the time for a hop and its acknowledgement.  A lease survives the
     * loss of one heartbeat.  A pre-vote returns before the next one is sent. */
    if (timers.hop_timeout_us == 0)
        timers.hop_timeout_us = scale_round_up(2 * timers.hop_us, fast, exact) + tick;
    const int64_t timeout =
        scale_round_up(timers.hop_timeout_us, exact, slow * tick) * tick; /* whole ticks */
    timers.round_us = nodes * timers.hop_us + unreachable * timeout;
    const int64_t ring = scale_round_up(timers.round_us, fast, exact);
    const int64_t slack = unreachable < nodes - 1 && timers.hop_us == 0 ? tick : 0;
    const int64_t heartbeat = scale_round_up(timers.round_us + slack, fast, exact);
    if (timers.heartbeat_us == 0)
        timers.heartbeat_us = time_max(2 * tick, heartbeat);
    if (timers.lease_us == 0)
        timers.lease_us = 2 * timers.heartbeat_us + ring;
    if (timers.pre_vote_interval_us == 0)
        timers.pre_vote_interval_us = scale_round_up(ring + 1, 1, tick) * tick;

    timers.leader_write_us = timers.heartbeat_us;

    /* The membership delay, L/(1-rho) = 5L/4, must be a whole number; so must L/2, which is the
     * length of a vote when that rule is broken. */
    if (config->has_drift)
        timers.lease_us = scale_round_up(timers.lease_us, 1, 4) * 4;
    if (rule_is_broken(config->cluster.broken_rules, RULE_LEASE_WITHIN_VOTES))
        timers.lease_us += timers.lease_us % 2;
    /* A vote on the fastest clock must outlast a lease on the slowest. */
    if (timers.vote_timeout_us == 0)
        timers.vote_timeout_us = scale_round_up(timers.lease_us, fast, slow);

    return timers;
}

bool explore_configure(struct explore_config *self, int64_t unit_us) {
    static const uint8_t order[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    REQUIRE(self->cluster.node_count >= NODES_MIN && self->cluster.node_count <= EXPLORE_NODES_MAX);

    const int64_t tick = self->has_drift ? 5 : 1;
    self->unit_us = unit_us;
    self->tick_us = tick * unit_us;
    /* If a broken rule lets a node return to an old term, the absolute values of terms matter. */
    if (!has_monotonic_terms(self))
        self->reductions &= (uint16_t)~(1 << REDUCE_TERMS);

    elect_set_ring(&self->cluster, order, self->cluster.node_count);

    struct timers *timers = &self->cluster.timers;
    *timers = derive_timers(self, tick);
    int64_t *const all[] = { &timers->hop_us,          &timers->hop_timeout_us,
                             &timers->heartbeat_us,    &timers->lease_us,
                             &timers->vote_timeout_us, &timers->pre_vote_interval_us,
                             &timers->round_us,        &timers->leader_write_us };
    int64_t longest_us = 0;

    for (size_t i = 0; i < COUNT_OF(all); i++) {
        *all[i] *= unit_us;
        longest_us = time_max(longest_us, *all[i]);
    }

    self->is_safe_config = self->cluster.policy != QUORUM_NONE &&
                           self->cluster.broken_rules.bits == 0 &&
                           timers_satisfy(timers, INEQUALITY_VOTE_COVERS_LEASE);
    /* The join delay of a revived node and the membership delay must also fit into a packed
     * state. */
    longest_us = time_max(
        longest_us, time_max(timers_join_delay_us(timers), timers_membership_delay_us(timers)));
    return self->ticks.hop <= DELAY_TICKS_MAX && longest_us <= UNITS_MAX * unit_us;
}

/* ---- initial states ----
 *
 * Normally there is one: all nodes start together with empty storage.  With drift there is one per
 * assignment of fast and slow clocks.  With has_arbitrary_start, each node is also in any local
 * state: it has never voted, is bound by a vote for any node for any time, or is a candidate.  No
 * node holds a lease, since a lease depends on the votes of others.  The index of an initial state
 * is a mixed-radix number.
 */

struct local_state_counts {
    uint64_t voted, all; /* local states of a follower that has voted; all local states */
};

/* Counts the local states of one node.  A node that never voted has two: with or without a recent
 * pre-vote.  A candidate has one per combination of two ages, START_TERMS terms and each remaining
 * vote time.  A follower has that number for each node that it may have voted for. */
static struct local_state_counts count_local_states(const struct explore_config *config) {
    const uint64_t vote_ends =
        (uint64_t)(config->cluster.timers.vote_timeout_us / config->unit_us) + 1;
    const uint64_t candidates = 2 * START_TERMS * vote_ends;
    const uint64_t voted = candidates * config->cluster.node_count;
    return (struct local_state_counts){ voted, 2 + voted + candidates };
}

uint64_t explore_initial_state_count(const struct explore_config *config) {
    const uint64_t choices = count_local_states(config).all;
    uint64_t count = config->has_drift ? UINT64_C(1) << config->cluster.node_count : 1;
    for (int i = 0; config->has_arbitrary_start && i < config->cluster.node_count; i++) {
        if (ckd_mul(&count, count, choices))
            return UINT64_MAX;
    }

    return count;
}

static uint64_t pop_digit(uint64_t *number, uint64_t radix) {
    const uint64_t digit = *number % radix;
    *number /= radix;
    return digit;
}

void explore_set_arbitrary_state(const struct explore_config *config, uint64_t *index,
                                 struct elect *elect) {
    /* First come the two states that have never voted, then the followers, then the candidates. */
    const struct local_state_counts choices = count_local_states(config);
    uint64_t choice = pop_digit(index, choices.all);
    /* *elect is a node that has just started, at time 0; choice 0 leaves it so. */
    if (choice == 1)
        elect->last_pre_vote_us = 0;
    if (choice < 2)
        return;

    const bool is_candidate = choice - 2 >= choices.voted;
    choice -= is_candidate ? 2 + choices.voted : 2;
    const bool odd = pop_digit(&choice, 2) == 1;
    elect->hard_state.term = (uint32_t)pop_digit(&choice, START_TERMS) + 1;
    /* The rest of `choice` is then the remaining vote time, in units. */
    elect->hard_state.voted_for =
        is_candidate ? elect->id : (uint8_t)pop_digit(&choice, config->cluster.node_count);
    elect->vote_until_us = (int64_t)choice * config->unit_us;
    if (is_candidate) { /* either new or about to time out */
        elect->role = ROLE_CANDIDATE;
        elect->candidate_since_us = odd ? config->unit_us - config->cluster.timers.lease_us : 0;
        elect->next_heartbeat_us = 0;
    } else if (odd) { /* it has just sent a pre-vote */
        elect->last_pre_vote_us = 0;
    }
}
