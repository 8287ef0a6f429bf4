/* Chooses how to search the state space of node programs, and summarizes the result.
 *
 * A check starts untimed.  If the programs read `now_ms` or report leases, it restarts in timed
 * mode (timed_state.c): first with random runs (timed_runs.c), then with an empty cache and an
 * exhaustive search.  `method` records the current mode.
 *
 * Two reductions shrink the search.  With symmetry, one state represents all permutations of the
 * nodes.  With message sets, a link is the set of all messages ever sent on it.  That
 * over-approximates real links: a pass is sound, but a counterexample may be spurious.
 */
#include "harness/program_model/program_check.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/determinism.h"
#include "harness/program_model/model.h"
#include "harness/program_model/program_replay.h"
#include "harness/program_model/recovery_check.h"
#include "harness/program_model/symmetry.h"
#include "harness/program_model/timed_runs.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/unchecked.h"
#include "core/trace/property.h"
#include "core/trace/survives.h"
#include "core/trace/term.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/threads/memory.h"

enum {
    SET_PASS_STATES = 1 << 20, /* state limit of the first pass with message sets */
    PASS_GROWTH = 8,           /* growth factor of the limits per pass */
    GAP_TRIALS = 3,            /* repetitions that must show the same gap in `memory` */
    WALK_STEPS_MAX = 50,
    SHRINK_BUDGET = 50000, /* steps of walks, then states of a search, spent on shrinking */
};

/* ---- counterexample path ---- */

/* Reconstructs self->path to state number `state` from the fingerprints that the search stored.
 * Unless `violated` is PROPERTY_COUNT, appends the move that violates it. */
static void reconstruct_path(struct move_scope scope, const struct search *search, uint32_t state,
                             uint8_t violated) {
    struct explorer *self = scope.explorer;
    struct search_path states;
    search_build_path(search, state, &states);
    const uint32_t steps = states.length + (violated != PROPERTY_COUNT);
    while (self->check->step_count < steps && self->cache.err == ERR_NONE)
        (void)model_extend_path(self);

    struct transition *path = self->path;

    /* With symmetry, the moves lead to a permutation of that state. */
    if (scope.uses_symmetry && self->cache.err == ERR_NONE) {
        uint16_t renamed[STATE_LENGTH_MAX];
        for (uint32_t i = 0; i < states.length; i++)
            (void)model_find_move(&scope, &path[i], PROPERTY_COUNT, states.fingerprints[i]);

        /* Permute the whole path so that it ends in the state that the search stored. */
        const int permutation = symmetry_canonicalize(self, path[states.length].state, renamed);
        for (uint32_t i = 0; i < states.length; i++) {
            symmetry_apply(self, permutation, path[i + 1].state, renamed);
            states.fingerprints[i] =
                search_fingerprint(renamed, (size_t)self->state_length * sizeof *renamed);
        }

        scope.uses_symmetry = false;
    }

    for (uint32_t i = 0; i < steps && self->cache.err == ERR_NONE; i++) {
        if (i == states.length)
            (void)model_find_move(&scope, &path[i], violated, 0);
        else
            (void)model_find_move(&scope, &path[i], PROPERTY_COUNT, states.fingerprints[i]);
    }

    free(states.fingerprints);
}

/* ---- search strategy ---- */

/* SEARCH_GUIDED passes only through the local states that mark_path() has marked. */
enum search_mode { SEARCH_PLAIN, SEARCH_SYMMETRIC, SEARCH_GUIDED };

/* Runs one search of at most `states` states, then checks recovery, and leaves the result in
 * self->check and self->path.  Recovery is not checked if the search stops at `states`, below the
 * user's limit.  Returns false after an error, or if symmetry was assumed and refuted. */
static bool search_states(struct explorer *self, struct search_limits limits, uint64_t states,
                          enum search_mode mode) {
    struct program_check *check = self->check;
    const bool symmetric = mode == SEARCH_SYMMETRIC;
    struct move_scope scope = { self, self->path->state, symmetric,
                                .max_term = check->config.highest_term };
    scope.uses_sets = check->uses_sets;
    scope.is_guided = mode == SEARCH_GUIDED;

    struct model model = model_for_search(&scope);
    model.visit = check->method.is_timed ? NULL : recovery_check_visit;
    self->quiescent_states.end = 0;
    self->stuck_step = 0;
    self->loop_length = 0;
    check->step_count = 0;
    self->has_unbounded_terms = false;
    check->violated_property = PROPERTY_COUNT;
    check->unchecked.reason[PROPERTY_RECOVERY] = UNCHECKED_NONE;
    check->used_symmetry = symmetric;
    /* Symmetry is tested again after the search, which adds steps to the cache. */
    if (symmetric && !symmetry_verify(self))
        return false;

    struct search_limits pass_limits = limits;
    if (states < limits.states_max)
        pass_limits.states_max = states;
    struct search *search = search_run(&model, &pass_limits, &check->stats);
    check->has_seen_leader = self->has_seen_leader;

    const bool valid = self->cache.err == ERR_NONE && (!symmetric || symmetry_verify(self));
    const bool is_truncated =
        check->stats.limit_reached == LIMIT_STATES && states < limits.states_max;
    /* If no state has a leader the check fails anyway, so recovery is checked only if one has. */
    const bool checks_recovery =
        explore_checks_property(&check->config, PROPERTY_RECOVERY) && !is_truncated;
    if (valid && check->stats.violation_rank != 0) {
        check->violated_property = (enum property)((check->stats.violation_rank >> 8) - 1);
        reconstruct_path(scope, search, check->stats.violating_state,
                         (uint8_t)check->violated_property);
    } else if (valid && checks_recovery && check->has_seen_leader) {
        const uint32_t stuck = recovery_check_find_stuck_state(self, &limits);

        /* Randomized programs may only appear to be stuck. */
        if (stuck != STATE_NONE && determinism_depends_on_seed(&self->cache)) {
            check->unchecked.reason[PROPERTY_RECOVERY] = UNCHECKED_DEPENDS_ON_SEED;
        } else if (stuck != STATE_NONE) {
            check->violated_property = PROPERTY_RECOVERY;
            reconstruct_path(scope, search, stuck, PROPERTY_COUNT);
            if (!check->uses_sets)
                recovery_check_extend_path(self);
        }
    }

    search_close(search);
    return valid;
}

/* Searches at most `states` states, with symmetry reduction if it is enabled and valid. */
static void search_reduced(struct explorer *self, struct search_limits limits, uint64_t states) {
    const bool done =
        self->symmetry != NULL && search_states(self, limits, states, SEARCH_SYMMETRIC);
    if (!done && self->cache.err == ERR_NONE)
        (void)search_states(self, limits, states, SEARCH_PLAIN);
}

/* Marks exactly the local states on `path`, for SEARCH_GUIDED. */
static void mark_path(struct explorer *self, const struct transition *path, uint32_t steps) {
    for (uint32_t i = 1; i <= self->cache.local_count; i++)
        self->cache.local[i].is_on_path = false;
    for (uint32_t i = 0; i <= steps; i++) {
        for (int node = 0; node < self->nodes; node++)
            self->cache.local[path[i].state[node]].is_on_path = true;
    }
}

/* Runs random walks on real links for `steps` steps in total, starting with low terms.  Each walk
 * has its own fault rate (Groce and others, "Swarm testing", 2012).  After a violation, more walks
 * and then a search look for a shorter path through the same local states.  Returns true if a
 * violation was found, and then reports `pass_stats`, the statistics of the last exhaustive
 * pass. */
static bool search_random_walks(struct explorer *self, struct search_limits limits, uint64_t steps,
                                struct search_stats pass_stats) {
    struct program_check *check = self->check;
    struct transition path[WALK_STEPS_MAX + 1] = { *self->path }, best[WALK_STEPS_MAX + 1];
    struct rng rng;
    struct move_scope scope = { .explorer = self, .rng = &rng };
    /* The seed must be deterministic and differ between passes. */
    rng_init(&rng, steps);
    uint32_t length = WALK_STEPS_MAX + 1;

    for (uint64_t done = 0; done < steps && self->cache.err == ERR_NONE; done++) {
        if (search_is_interrupted(&limits))
            break;

        /* One move in `period` (3 to 18) prefers a fault, and one prefers a wake. */
        /* The nested draw favours short periods, and thus many faults. */
        const uint32_t period = 3 + rng_below(&rng, 2u << rng_below(&rng, 4));
        /* The bound on terms rises from 1 to the highest as the steps are used up. */
        if (!scope.is_guided)
            scope.max_term = 1 + (uint32_t)(done * check->config.highest_term / steps);

        for (uint32_t i = 1; i < length; i++, done++) {
            scope.preferred_class = rng_below(&rng, period);
            if (!model_find_move(&scope, &path[i - 1], PROPERTY_COUNT, 0))
                break;
            if (path[i].action.violated_property == PROPERTY_COUNT)
                continue;

            /* From now on only shorter walks count, and only through these local states. */
            memcpy(best, path, sizeof best);
            length = i;
            mark_path(self, best, length);
            steps = done + SHRINK_BUDGET;
            scope.is_guided = true;
        }
    }

    if (!scope.is_guided)
        return false;

    (void)search_states(self, limits, SHRINK_BUDGET, SEARCH_GUIDED);
    /* The guided search only shrinks, so its counts and limit are not reported. */
    check->stats = pass_stats;
    check->stats.limit_reached = LIMIT_NONE;
    check->is_from_simulation = true;
    if (check->violated_property != PROPERTY_COUNT)
        return true;

    check->violated_property = (enum property)best[length].action.violated_property;
    while (check->step_count < length) {
        struct transition *last = model_extend_path(self);
        *last = best[check->step_count];
    }
    return true;
}

/* Searches at most scale * SET_PASS_STATES states with message sets.  If that yields a
 * counterexample, which may be spurious, tries to confirm it on real links through the same local
 * states.  Returns true if the check is decided.  Otherwise sets *more if a larger scale might
 * decide it. */
static bool search_sets(struct explorer *self, const struct search_limits *limits, uint64_t scale,
                        bool *more) {
    struct program_check *check = self->check;
    const struct transition start = *self->path;
    /* This rewrites the initial state, which is restored afterwards. */
    model_switch_to_sets(self);
    search_reduced(self, *limits, scale * SET_PASS_STATES);
    *self->path = start;
    const struct program_check found = *check;
    /* Recovery is checked last, so a recovery violation after a complete search implies safety. */
    const bool is_complete = found.stats.limit_reached == LIMIT_NONE,
               safe = is_complete && found.violated_property == PROPERTY_RECOVERY;
    *more =
        found.stats.limit_reached == LIMIT_STATES && scale * SET_PASS_STATES < limits->states_max;
    if (self->cache.err != ERR_NONE)
        return true;

    /* A complete search without a violation is a proof, unless recovery had too many suspect
     * states. */
    const bool decided =
        is_complete && found.unchecked.reason[PROPERTY_RECOVERY] != UNCHECKED_TOO_MANY_SUCCESSORS;
    if (found.violated_property == PROPERTY_COUNT)
        return decided || found.stats.limit_reached == LIMIT_INTERRUPT;

    mark_path(self, self->path, found.step_count);
    check->uses_sets = false;

    /* If only recovery is in question, try the shallow states first: the first pass has not looked
     * for stuck states.  UINT64_MAX makes the limit count as the user's, so that recovery is
     * checked. */
    if (safe) {
        struct search_limits shallow_limits = *limits;
        shallow_limits.states_max = scale * check->config.first_pass_states;
        search_reduced(self, shallow_limits, UINT64_MAX);
    }
    if (!safe || check->violated_property == PROPERTY_COUNT)
        (void)search_states(self, *limits, scale * SET_PASS_STATES, SEARCH_GUIDED);
    /* Do not report an internal limit as the user's. */
    if (check->stats.limit_reached == LIMIT_STATES)
        check->stats.limit_reached = LIMIT_NONE;

    /* A confirmed safety violation ends the check.  A stuck state ends it only if safety is known
     * to hold, since safety violations take precedence. */
    return check->violated_property == PROPERTY_RECOVERY
               ? safe
               : check->violated_property != PROPERTY_COUNT;
}

/* Runs the untimed search.  Most programs are decided early by a shallow pass, by random walks or
 * with message sets.  Any of these may need far more states than the others, so they alternate with
 * growing limits.  If none decides, the exhaustive search follows. */
static void search_in_passes(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    struct search_limits single_threaded = *limits; /* makes the end of a pass deterministic */
    single_threaded.jobs = 1;
    const uint64_t first = check->config.first_pass_states;
    bool more = first > 0;

    for (uint64_t scale = 1; more && scale * first < limits->states_max; scale *= PASS_GROWTH) {
        search_reduced(self, single_threaded, scale * first);
        if (check->stats.limit_reached != LIMIT_STATES || self->cache.err != ERR_NONE)
            return;
        if (check->violated_property != PROPERTY_COUNT)
            break; /* the same level may have a violation with fewer faults */
        const struct search_stats pass_stats = check->stats;
        /* The walks get about as much work as the pass, and more with more nodes; the factor is
         * not critical. */
        const uint64_t steps = scale * first * (uint64_t)(self->nodes - 1) / 2;
        if (search_random_walks(self, single_threaded, steps, pass_stats))
            return;

        /* Message sets cannot prove that a leader is reachable. */
        (void)recovery_check_elects_soon(self, self->path->state);
        /* Without terms, message sets only grow. */
        more = self->cache.has_terms && !check->method.sets_failed;
        if (more && self->has_seen_leader && search_sets(self, limits, scale, &more))
            return;

        check->uses_sets = false;
        /* Sets will not decide it, so take longer walks before the exhaustive search. */
        if (!more && search_random_walks(self, single_threaded, PASS_GROWTH * steps, pass_stats))
            return;
    }

    search_reduced(self, *limits, UINT64_MAX);
}

/* Runs the timed search: the random runs or, after them, the exhaustive search.  Message sets do
 * not model time and are not used. */
static void search_timed(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    if (check->method.random_runs_done) {
        search_reduced(self, *limits, UINT64_MAX);
        return;
    }

    check->violated_property = PROPERTY_COUNT;
    check->step_count = 0;
    if (check->config.first_pass_states > 0)
        timed_runs_search(self, limits);
    check->has_seen_leader = self->has_seen_leader;
    check->is_from_simulation = check->violated_property != PROPERTY_COUNT;
    if (search_is_interrupted(limits))
        check->stats.limit_reached = LIMIT_INTERRUPT;
    self->cache.required_method.random_runs_done = !check->is_from_simulation &&
                                                   check->stats.limit_reached == LIMIT_NONE &&
                                                   self->cache.err == ERR_NONE;
}

/* Starts the nodes and returns the highest term to explore: `specified` if nonzero.  Terms need not
 * be consecutive, so the default is the highest term reached when each node is woken twice.  Fails
 * if a state cannot hold that term.  In timed mode, time bounds the terms. */
static uint8_t derive_term_bound(struct cache *cache, uint8_t nodes, uint8_t specified) {
    uint16_t local[EXPLORE_NODES_MAX];
    uint32_t highest = specified > 0 ? specified : ELECTIONS_PER_NODE;
    for (uint8_t node = 0; node < nodes; node++) {
        const uint32_t first = cache_first_step(cache, node);
        if (first == 0 || cache->step[first].is_invalid)
            return (uint8_t)highest; /* reported later */
        local[node] = cache->step[first].outcome[0].local;
        /* explore() reports nodes that have no `memory`. */
        if (cache->local[local[node]].memory == 0)
            return (uint8_t)highest;
    }

    if (cache->method.is_timed)
        return specified > 0 ? specified : EXPLORE_TERMS_MAX;

    for (int i = 0; i < ELECTIONS_PER_NODE * nodes && specified == 0; i++) {
        uint16_t *at = &local[i % nodes];
        if (!cache->local[*at].has_timer)
            continue;

        const uint32_t woken =
            cache_step(cache, (struct node_query){ *at, .input = INPUT_WAKE }, QUERY_REACHABLE);
        if (woken == 0 || cache->step[woken].is_invalid)
            continue;

        *at = cache->step[woken].outcome[0].local;
        const uint32_t term = term_number(cache->step[woken].term);
        if (term != TERM_NONE && term > highest)
            highest = term;
    }

    if (highest <= EXPLORE_TERMS_MAX)
        return (uint8_t)highest;

    return (uint8_t)cache_set_error(cache, ERR_USAGE,
                                    text_temp("the nodes reach term %u, but the limit is %d: start "
                                              "with a lower term and increase it in smaller steps",
                                              highest, EXPLORE_TERMS_MAX));
}

/* Removes the faults that the programs waive from the bounds.  Message sets still include them, but
 * a counterexample found there must be confirmed within the bounds. */
static void remove_waived_faults(struct explore_config *config, unsigned waived) {
    static const unsigned fault[BOUND_COUNT] = { [BOUND_KILLS] = SURVIVES(RESTART),
                                                 [BOUND_LOSSES] = SURVIVES(LOSS),
                                                 [BOUND_DUPLICATES] = SURVIVES(DUPLICATE),
                                                 [BOUND_LATE] = SURVIVES(DELAY) };
    for (int i = 0; i < BOUND_COUNT; i++) {
        if ((waived & fault[i]) != 0)
            config->bound[i] = 0;
    }

    config->has_late_bound |= (waived & SURVIVES(DELAY)) != 0;
}

/* Returns true if the model has a waived fault that no bound removes.  In untimed mode, messages
 * and timers can be arbitrarily late, and a full link drops messages like a lossy or cut link. */
static bool has_waived_fault(const struct program_check *check) {
    const unsigned losing = SURVIVES(LOSS) | SURVIVES(PARTITION);
    return (!check->method.is_timed &&
            (check->waived_faults & (SURVIVES(DELAY) | SURVIVES(PAUSE))) != 0) ||
           (check->waived_faults & losing) == losing;
}

/* Builds the initial state, verifies that every node reports its `memory`, and searches. */
static void explore(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    check->uses_sets = false;
    check->is_from_simulation = false;
    const bool derives_time_bound = check->method.is_timed && check->config.until_ms == 0;
    if (derives_time_bound)
        check->config.until_ms = EXPLORE_UNTIL_MAX_MS;
    /* If terms turn out to be named, no property is violated and run_with_method() retries. */
    if (!model_init(self, self->path)) {
        check->violated_property = (enum property)self->path->action.violated_property;
        return;
    }

    for (int node = 0; node < self->nodes; node++) {
        if (cache->local[self->path->state[node]].memory != 0)
            continue;

        cache_set_error(cache, ERR_USAGE,
                        "the nodes do not report their `memory` (ringleader help nodes)");
        return;
    }

    /* The initial state depends on the time bound, so it is built again. */
    if (derives_time_bound) {
        const uint16_t until_ms = timed_runs_derive_time_bound(self, limits);
        const bool renamed = cache->has_named_terms && self->entries_per_term == 1;
        check->config.until_ms = renamed ? 0 : until_ms;
        if (cache->err == ERR_NONE)
            explore(self, limits);
        return;
    }

    if (check->config.uses_symmetry)
        symmetry_open(self);
    if (check->method.is_timed)
        search_timed(self, limits);
    else
        search_in_passes(self, limits);
    free(self->symmetry);
    self->symmetry = NULL;
}

/* Returns true if repeating the queries always yields check->gap.  Otherwise the programs use their
 * own clock or random numbers. */
static bool is_gap_reproducible(struct explorer *self, const uint32_t *steps) {
    const struct program_check *check = self->check;
    struct memory_gap again;
    for (int i = 0; i < GAP_TRIALS; i++) {
        (void)determinism_verify_memory(&self->cache, steps, check->step_count, 0, &again);
        if (memcmp(&again, &check->gap, sizeof again) != 0)
            return self->cache.is_cancelled != NULL && self->cache.is_cancelled();
    }

    return true;
}

/* Determines why determinism_verify_memory() with `vary_flags` found a different response: it
 * depends on the time, on the seed, on inputs before the `init`, on state missing from `memory`, or
 * it is nondeterministic. */
static void diagnose_difference(struct explorer *self, const uint32_t *steps, unsigned vary_flags) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    if (vary_flags != 0 &&
        determinism_verify_memory(cache, steps, check->step_count, 0, &check->gap)) {
        const bool by_time =
            vary_flags == VARY_TIME ||
            ((vary_flags & VARY_TIME) != 0 &&
             !determinism_verify_memory(cache, steps, check->step_count, VARY_TIME, &check->gap));
        cache->required_method.is_timed |= by_time;
        cache->required_method.varies_seeds |= !by_time;
    } else if (!is_gap_reproducible(self, steps)) {
        check->inconclusive_reason = UNCHECKED_NONDETERMINISTIC;
    } else if (cache->reused_init_count > 0) {
        cache->required_method.needs_fresh_process = true;
    } else {
        check->has_memory_gap = true;
    }
}

/* Verifies that `memory` determines the nodes' responses, and sets check->has_memory_gap if not.  A
 * violation is valid only after this verification, so no limit interrupts it in that case. */
static void verify_memory(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    uint32_t *steps = xcalloc(check->step_count + 1, sizeof *steps);

    for (uint32_t i = 0; i < check->step_count; i++)
        steps[i] = self->path[i + 1].action.step;
    if (check->violated_property == PROPERTY_COUNT)
        cache->is_cancelled = limits->is_interrupted;

    /* The same queries also show whether the constant time or the equal seeds mattered. */
    unsigned vary_flags = check->method.is_timed ? 0 : VARY_TIME;
    if (check->violated_property != PROPERTY_COUNT && !check->method.varies_seeds)
        vary_flags |= VARY_SEED;
    if (!determinism_verify_memory(cache, steps, check->step_count, vary_flags, &check->gap))
        diagnose_difference(self, steps, vary_flags);
    if (cache->is_cancelled != NULL && cache->is_cancelled())
        check->stats.limit_reached = LIMIT_INTERRUPT;

    free(steps);
}

/* Returns why a complete search without any leader is inconclusive, or UNCHECKED_NONE if the
 * programs are at fault. */
static enum unchecked_reason diagnose_no_leader(struct explorer *self) {
    if (self->check->method.is_timed || recovery_check_elects_eventually(self, self->path->state))
        return UNCHECKED_BOUNDS;
    if (determinism_depends_on_real_time(&self->cache, &self->check->gap))
        return UNCHECKED_NONDETERMINISTIC;
    return determinism_depends_on_seed(&self->cache) ? UNCHECKED_DEPENDS_ON_SEED : UNCHECKED_NONE;
}

static bool needs_other_method(const struct cache *cache) {
    return memcmp(&cache->required_method, &cache->method, sizeof cache->method) != 0;
}

/* Fills in the rest of the result: the unchecked properties, the counts, and the trace header of
 * the counterexample.  Fails if there is a finding but the nodes write files, which the search
 * cannot roll back. */
static void summarize(struct explorer *self) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    enum unchecked_reason *reasons = check->unchecked.reason;
    check->has_terms = cache->has_terms;
    /* Two properties, election safety and vote-and-term, need reported terms.  The known-leader
     * property needs a node that follows another. */
    reasons[PROPERTY_VOTE_AND_TERM] = check->has_terms ? UNCHECKED_NONE : UNCHECKED_NO_TERMS;
    reasons[PROPERTY_ELECTION_SAFETY] = reasons[PROPERTY_VOTE_AND_TERM];
    reasons[PROPERTY_KNOWN_LEADER] = UNCHECKED_NO_LEADER_REPORTS;
    reasons[PROPERTY_SINGLE_LEADER] = cache->has_leases ? UNCHECKED_NONE : UNCHECKED_NO_LEASES;
    if (check->method.is_timed)
        reasons[PROPERTY_RECOVERY] = UNCHECKED_TIME_BOUND;
    for (uint32_t i = 1; i <= cache->local_count; i++) {
        const uint8_t leader = cache->local[i].reported.leader;
        if (leader != NODE_NONE && leader != cache->local[i].node)
            reasons[PROPERTY_KNOWN_LEADER] = UNCHECKED_NONE;
    }

    const bool early = check->stats.limit_reached != LIMIT_NONE &&
                       !check->has_seen_leader; /* stopped before any leader */
    /* Random runs alone do not check recovery. */
    const bool is_unsearched = check->stats.limit_reached != LIMIT_NONE &&
                               check->stats.states == 0 && !check->method.is_timed;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if ((early && reasons[i] != UNCHECKED_NONE) || (i == PROPERTY_RECOVERY && is_unsearched))
            reasons[i] = UNCHECKED_STOPPED;
        if (check->inconclusive_reason != UNCHECKED_NONE &&
            (PROGRAM_CHECK_PROPERTIES >> i & 1) != 0)
            reasons[i] = check->inconclusive_reason;
    }

    check->response_count = cache->step_count;
    for (uint32_t i = 1; i <= check->step_count; i++) {
        check->wait_step_count += self->path[i].action.kind == ACTION_WAIT;
        check->has_duplicate |= self->path[i].action.kind == ACTION_DUPLICATE;
    }

    if (check->violated_property != PROPERTY_COUNT && check->step_count > 0 &&
        has_waived_fault(check))
        cache_set_error(cache, ERR_USAGE,
                        "its counterexample may need a fault that the program waives");

    for (int node = 0; node < check->config.cluster.node_count; node++)
        cache->wrote_files |= process_has_files(&cache->process[node]);
    if (cache->wrote_files &&
        (check->violated_property != PROPERTY_COUNT || check->has_memory_gap ||
         check->inconclusive_reason != UNCHECKED_NONE)) {
        cache_set_error(
            cache, ERR_USAGE,
            "the nodes write files, which the search cannot roll back: use `store` for data "
            "that must survive a crash");
    }

    /* A violation is meaningless if responses are not reproducible. */
    if (check->inconclusive_reason != UNCHECKED_NONE)
        check->violated_property = PROPERTY_COUNT;

    /* Unlike the search, the trace checkers have time limits for recovery and for overlapping
     * leaders without leases.  Set them to match the counterexample. */
    if (check->violated_property == PROPERTY_RECOVERY)
        check->header.programs.recover_us = PROGRAM_REPLAY_RECOVERY_US;
    check->header.programs.is_recover_assumed = true;
    check->header.programs.overlap_us = (check->step_count + 1) * PROGRAM_REPLAY_STEP_US +
                                        check->config.until_ms * US_PER_MS * check->method.is_timed;
}

/* Creates the explorer and runs the check with one method: derives the term bound, searches, and
 * verifies the nodes' `memory`.  The explorer stays in *check, even after an error. */
static enum err run_with_method(struct program_check *check, const char *command,
                                struct launcher *launcher, const struct search_limits *limits,
                                struct err_info *info) {
    struct explorer *self = xcalloc(1, sizeof *self); /* large, but mostly untouched */

    struct cache *cache = &self->cache;
    check->violated_property = PROPERTY_COUNT;
    check->explorer = self;
    pthread_mutex_init(&self->lock, NULL);
    self->check = check;
    self->path = xmalloc(sizeof *self->path);
    cache->header = &check->header;
    cache->config = &check->config;
    cache->method = check->method;
    cache->required_method = check->method;
    cache->command = command;
    cache->launcher = launcher;

    /* Allow Ctrl-C to abort the wait for a response only during startup, which may be slow.  Later,
     * a truncated response would be reported as a violation. */
    bool (*const is_cancelled)(void) = launcher->is_cancelled;
    launcher->is_cancelled = limits->is_interrupted;
    check->config.highest_term =
        derive_term_bound(cache, check->config.cluster.node_count, check->config.highest_term);
    launcher->is_cancelled = is_cancelled;
    check->waived_faults = cache->waived_faults;
    remove_waived_faults(&check->config, check->waived_faults);
    if (search_is_interrupted(limits))
        check->stats.limit_reached = LIMIT_INTERRUPT;

    for (bool again = check->stats.limit_reached == LIMIT_NONE; again && cache->err == ERR_NONE;) {
        explore(self, limits);

        /* The violation may be an artifact of a link overflow.  Repeat with a slower search that
         * records overflows in the state and exempts those states. */
        again = (check->violated_property == PROPERTY_KNOWN_LEADER ||
                 check->violated_property == PROPERTY_RECOVERY) &&
                (check->stats.overflows > 0 || check->is_from_simulation) && !self->tracks_overflow;
        self->tracks_overflow |= again;

        again |= cache->has_named_terms && self->entries_per_term == 1 &&
                 check->violated_property == PROPERTY_COUNT;
    }

    if (cache->err == ERR_NONE && (check->stats.states > 0 || check->is_from_simulation))
        verify_memory(self, limits);

    const bool should_continue = cache->err == ERR_NONE && !needs_other_method(cache);
    const bool is_complete =
        check->stats.limit_reached == LIMIT_NONE && check->violated_property == PROPERTY_COUNT;
    /* In timed mode, a leader that reports no valid lease does not count. */
    if (check->method.is_timed && cache->reports_leases && !cache->has_leases)
        check->has_seen_leader = false;
    if (should_continue && is_complete && !check->has_seen_leader && !check->has_memory_gap &&
        check->inconclusive_reason == UNCHECKED_NONE)
        check->inconclusive_reason = diagnose_no_leader(self);
    if (should_continue && cache->err == ERR_NONE)
        summarize(self);
    *info = cache->info;
    return cache->err;
}

enum err program_check_run(struct program_check *self, const char *command,
                           struct launcher *launcher, const struct search_limits *limits,
                           struct err_info *info) {
    /* Restart while the programs require another method.  No method is tried twice, so this
     * terminates. */
    const struct program_check original = *self;
    for (;;) {
        const enum err err = run_with_method(self, command, launcher, limits, info);
        if (self->explorer == NULL || err == ERR_BUSY)
            return err;

        /* The error may come from inputs that only message sets produce. */
        struct cache *cache = &self->explorer->cache;
        cache->required_method.sets_failed |= err != ERR_NONE && self->explorer->has_tried_sets;
        if (!needs_other_method(cache))
            return err;

        /* Discard the random runs if their restarts reused processes. */
        struct search_method method = cache->required_method;
        if (method.needs_fresh_process && !self->method.needs_fresh_process)
            method.random_runs_done = false;

        const uint32_t runs = self->random_run_count;
        program_check_close(self);
        *self = original;
        self->explorer = NULL;
        self->method = method;
        self->random_run_count = method.random_runs_done ? runs : 0;
    }
}

void program_check_close(struct program_check *self) {
    struct explorer *explorer = self->explorer;
    if (explorer == NULL)
        return;

    cache_close(&explorer->cache);
    pthread_mutex_destroy(&explorer->lock);
    free(explorer->path);
    free(explorer->quiescent_states.data);
    free(explorer);
    self->explorer = NULL;
}
