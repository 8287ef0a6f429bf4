/* Random walks through the states of the built-in election.
 *
 * With many faults, a breadth-first search runs out of memory before the first leader is elected,
 * while a walk gets deep immediately.  A walk proves nothing, but its violations are real: it uses
 * the same moves and checkers as the search.  Each walk uses only some kinds of fault (Groce and
 * others, "Swarm testing", 2012).  Walks are budgeted in steps, not time, so they are
 * deterministic.
 */
#include "harness/model_checker/walks.h"

#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/pack.h"
#include "harness/model_checker/reduce.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "harness/model_checker/state_checker.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"
#include "core/trace/property.h"

enum {
    WALK_STEPS_MAX = 600,
    TRANSITIONS_PER_STEP = 64, /* search transitions per walk step */
    FORECAST_MIN_TRANSITIONS =
        1 << 20, /* a search with fewer transitions finishes soon enough by itself */
    FORECAST_MAX_TRANSITIONS =
        1 << 25, /* limits how far the walks run ahead of the search: about half a second */
};
#define REPAIRS (1u << MOVE_REVIVE | 1u << MOVE_RESUME | 1u << MOVE_HEAL)

/* Draws the next move and returns its index.  Among the faults in `kinds` (a bit per enum
 * move_kind), draws a kind first and then a move, since there are many more cuts than kills.  Falls
 * back to a move that needs no new fault. */
static uint8_t choose_move(struct rng *rng, const struct move *moves, int count, uint32_t kinds) {
    const uint64_t order = rng_next(rng);
    uint32_t best = 0;
    for (int i = 0; i < count; i++) {
        /* Rank 1 is a plain move.  A fault whose kind is not in `kinds` keeps rank 0, and loses
         * to it. */
        uint32_t rank = moves[i].kind <= MOVE_TICK_LATE ? 1 : 0;
        /* Each kind has three random bits of `order` as its rank, above that of plain moves.
         * The shift is (3 * kind) % 62, so that all three bits lie within the 64. */
        if (rank == 0 && (kinds >> moves[i].kind & 1) != 0)
            rank = 2 + (uint32_t)(order >> 3 * moves[i].kind % 62 & 7);
        /* The highest wins: by kind, then by a random number.  The low byte carries the index. */
        rank = rank << 24 | rng_below(rng, 1 << 16) << 8 | (uint32_t)i;
        if (rank > best)
            best = rank;
    }

    return (uint8_t)best;
}

/* The earliest recovery deadline of all states on a path since its last fault. */
struct recovery_deadline {
    int64_t from_us, until_us;
    int64_t last_disagreement_us;
};

/* Updates the recovery deadline after a move; a fault resets it.  Returns true, with the violation
 * in *out, if agreement is missing after the deadline. */
static bool check_recovery_deadline(struct recovery_deadline *self,
                                    const struct explore_state *state, bool is_fault,
                                    struct violation *out) {
    const int64_t now_us = state->now_us, tick_us = state->config->tick_us;
    const int64_t until_us = now_us + state_checker_recovery_ticks(state) * tick_us;
    if (is_fault || until_us < self->until_us)
        *self = (struct recovery_deadline){ now_us, until_us, now_us };
    const enum agreement agreement = state_checker_agreement(state);
    if (agreement != AGREEMENT_MISSING && agreement != LEADER_MISSING)
        return false;

    self->last_disagreement_us = now_us;
    if (now_us <= self->until_us)
        return false;

    struct violations violations = {};
    (void)violations_add(
        &violations, PROPERTY_RECOVERY,
        "without any further fault agreement is still missing after %d ticks; the bound is %d",
        (int)((now_us - self->from_us) / tick_us),
        (int)((self->until_us - self->from_us) / tick_us));
    *out = violations.items[0];
    return true;
}

/* Runs one random walk of at most steps_max moves, with quiet periods between faults, and records
 * it in *path.  Returns true on a violation.  Otherwise the walk ends when the ring is quiescent: a
 * leader has been agreed for longer than a vote lasts. */
static bool run_walk(struct rng *rng, struct explore_path *path, int steps_max) {
    const struct explore_config *config = &path->config;
    struct explore_state state;
    struct move_log log;
    log.logs_all = false;
    path->initial_index = rng_below(rng, (uint32_t)explore_initial_state_count(config));
    explore_initial_state(&state, config, path->initial_index, &log);
    reduce_normalize(&state);

    /* Each kind of fault is enabled with probability 1/2; repairs always are.  The lengths of the
     * quiet periods are arbitrary. */
    struct recovery_deadline recovery = { .until_us = TIME_NEVER };
    uint32_t kinds = (uint32_t)rng_next(rng) | REPAIRS;
    int quiet_steps = (int)rng_below(rng, 40);
    for (path->length = 0; path->length < steps_max; quiet_steps--) {
        /* A quiescent ring ends the walk if no more faults are enabled, or if the quiet period
         * ended without a fault being possible. */
        const bool is_quiescent =
            state.now_us - recovery.last_disagreement_us > config->cluster.timers.vote_timeout_us;
        if (is_quiescent && (quiet_steps < 0 || kinds == 0))
            break;

        struct move moves[MOVES_MAX];
        struct safety_checker checker;
        uint8_t packed[PACK_BYTES_MAX];
        const int count = explore_enabled_moves(&state, moves);
        const uint8_t at = choose_move(rng, moves, count, quiet_steps > 0 ? 0 : kinds);
        path->move_indexes[path->length++] = at;
        state_checker_restore(&checker, &state);
        explore_apply(&state, moves[at], &log);
        memcpy(path->unused_faults, state.faults_left, sizeof path->unused_faults);
        if (state_checker_check_move(&checker, &state, &log, &path->violation))
            return true;

        reduce_normalize(&state);
        if (pack_state(&state, packed) == 0)
            break; /* beyond the bounds */
        const bool is_fault = moves[at].kind >= MOVE_FIRST_FAULT;
        if (config->checks_liveness &&
            check_recovery_deadline(&recovery, &state, is_fault, &path->violation))
            return true;
        if (moves[at].kind <= MOVE_TICK_LATE)
            continue;

        /* A fault or repair is followed by up to 2, 4, 8, 16 or 32 quiet steps. */
        recovery.last_disagreement_us = state.now_us;
        quiet_steps = 1 + (int)rng_below(rng, 2u << rng_below(rng, 5));
        if (rng_below(rng, 8) == 0)
            kinds = 0; /* no more faults or repairs */
    }

    return false;
}

bool walks_simulate(void *context, const struct search_stats *stats) {
    struct walks *self = context;
    struct explore_result *result = self->result;

    /* Estimates the transitions that the search will have made after four more levels, if it
     * grows as it did in the last one (self->transitions is the count at the previous call).
     * Above FORECAST_MAX_TRANSITIONS, the walks only keep pace with the search. */
    const double now = (double)stats->transitions;
    const double growth = self->search_transitions > 0 ? now / (double)self->search_transitions : 1;
    double forecast = now * growth * growth * growth * growth;
    if (forecast > FORECAST_MAX_TRANSITIONS)
        forecast = now > FORECAST_MAX_TRANSITIONS ? now : FORECAST_MAX_TRANSITIONS;

    self->search_transitions = stats->transitions;

    struct explore_path path = { .config = result->path.config,
                                 .loop_start = -1,
                                 .is_from_simulation = true };
    while (forecast >= FORECAST_MIN_TRANSITIONS &&
           (double)self->step_count * TRANSITIONS_PER_STEP < forecast &&
           (self->is_interrupted == NULL || !self->is_interrupted())) {
        const bool first = !result->is_violated;
        const bool found =
            run_walk(&self->rng, &path, first ? WALK_STEPS_MAX : result->path.length - 1);
        self->step_count += (uint64_t)path.length + 1;
        if (!found)
            continue;
        result->path = path;
        result->is_violated = true;
        if (first)
            return true;
    }

    return false;
}
