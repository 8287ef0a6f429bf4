/* slow: a search without reductions. */
/* Cross-checks three searches: the model checker with all reductions, the model checker with `--set
 * reduction=no`, and the reference search in lib_reference.c.  They must agree on the verdict and,
 * if no property is violated, on the set of decisions and the longest recovery.  The inputs are
 * selected rings and random broken elections.  Larger rings are tested with random walks of the
 * reference model: the model checker must be able to reach the same decisions, tick by tick.
 *
 *     agree                        a sample; more with ALL=1
 *     agree '-n 2 --set pauses=1'  one ring (model checker options); prints all three results
 *     AGREE_SEEDS=1..5000 agree    these random elections
 *     AGREE_WALKS=1..5000 agree    these random walks
 *     AGREE_ORDERS=1..5000 agree   every order of the rest of a tick, from states on these walks
 *     AGREE_STATES=1000000         the state limit of each search, in any of these modes
 *
 * With AGREE_WALKS or AGREE_ORDERS, a ring on the command line is used for all walks.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "unit/all_subjects.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/pack.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/timers.h"
#include "core/network/node_clock.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"

#include "lib_reference.h"
#include "lib_rings.h"

/* Two nodes are also tested with every fault and every pair of faults, both at any step and between
 * ticks.  Rings marked `+` run only with ALL=1. */
static const char *const small_rings[] = {
    "-n 3 --quorum majority --set kills=1",
    "-n 3 --quorum majority --set partitions=1",
    "-n 3 --quorum majority --set cuts=1",
    "-n 3 --quorum majority --set late=1",
    "-n 3 --quorum majority --set losses=2",
    "-n 3 --quorum majority --set duplicates=1",
    "-n 3 --quorum active --set resigns=1",
    "-n 3 --quorum none --set losses=1",
    "-n 3 --quorum majority --set hop-ticks=1",
    "-n 4 --quorum majority",
    "-n 2 --quorum none --set kills=1",
    "-n 2 --quorum active --set kills=1",
    "-n 2 --quorum active --set pauses=1,hop-ticks=1",
    "-n 2 --quorum active --set cuts=1,clocks=drift",
    "-n 2 --quorum majority --set start=any",
    "-n 2 --set kills=2 --break granted-term --set property=fencing",
    "-n 3 --quorum majority --set kills=1,losses=1 --break vote-once --set "
    "property=election-safety",
    "-n 2 --quorum active --set kills=2,between-ticks",
    "-n 2 --quorum active --set pauses=1,cuts=1,between-ticks",
    "-n 2 --quorum active --set pauses=1,hop-ticks=1,between-ticks",
    "-n 2 --quorum active --set kills=1,clocks=drift,between-ticks",
    "-n 2 --quorum majority --set kills=1,start=any,between-ticks",
    "-n 2 --quorum majority --set cuts=1,between-ticks --break reply-quorum --set "
    "property=quorum-certificate",
    "-n 3 --quorum majority --set pauses=1,between-ticks",
    "-n 3 --quorum majority --set partitions=1,between-ticks",
    "-n 3 --quorum active --set kills=1,between-ticks",
    "+-n 2 --quorum active --set kills=2",
    "+-n 2 --quorum active --set kills=1,late=1",
    "+-n 2 --quorum active --set kills=1,hop-ticks=1",
    "+-n 2 --quorum active --set kills=1,clocks=drift",
    "+-n 2 --quorum majority --set losses=1,start=any",
    "+-n 3 --quorum active --set kills=1",
    "+-n 3 --quorum none --set kills=1",
    "+-n 3 --quorum majority --set kills=1,losses=1",
    "+-n 3 --quorum majority --set cuts=2",
    "+-n 3 --quorum majority --set losses=1,resigns=1",
    "+-n 4 --quorum majority --set losses=1",
    "+-n 2 --quorum majority --set hop-ticks=1,start=any,between-ticks",
    "+-n 3 --quorum majority --set pauses=1,cuts=1,between-ticks",
    "+-n 5 --quorum majority --set pauses=1,between-ticks",
    "+-n 4 --quorum majority --set cuts=1,between-ticks",
};

/* The rows of README.md that get dedicated random walks. */
static const char *const large_rings[] = {
    "-n 5 --quorum majority --set pauses=1,cuts=1,between-ticks",
    "-n 5 --quorum active --set pauses=1,cuts=1,between-ticks",
};

/* ---- the three searches ---- */

struct search_result {
    const char *name;
    uint64_t states;
    bool is_stopped;        /* reached the state limit */
    bool is_partial;        /* some moves were not followed */
    enum property violated; /* PROPERTY_COUNT: none */
    int recovery_ticks;     /* REFERENCE_NEVER: unbounded */
    struct decisions decisions;
};

static const enum reference_fault fault_of[BOUND_COUNT] = {
    [BOUND_KILLS] = REFERENCE_KILL,  [BOUND_PAUSES] = REFERENCE_PAUSE,
    [BOUND_LOSSES] = REFERENCE_LOSS, [BOUND_DUPLICATES] = REFERENCE_DUPLICATE,
    [BOUND_LATE] = REFERENCE_LATE,   [BOUND_PARTITIONS] = REFERENCE_PARTITION,
    [BOUND_CUTS] = REFERENCE_CUT,    [BOUND_RESIGNS] = REFERENCE_RESIGN,
};
static const enum property safety[] = { PROPERTY_ELECTION_SAFETY,
                                        PROPERTY_SINGLE_LEADER,
                                        PROPERTY_VOTE_AND_TERM,
                                        PROPERTY_QUORUM_CERTIFICATE,
                                        PROPERTY_LEASE_WITHIN_VOTES,
                                        PROPERTY_KNOWN_LEADER,
                                        PROPERTY_FENCING };

static uint64_t states_max;
static struct explore_config checker_config;
static struct decisions collected;

static void limit_states(uint64_t usual) {
    const char *expected = getenv("AGREE_STATES");
    states_max = expected != NULL ? strtoull(expected, NULL, 10) : usual;
}

static struct decision decision_after(const struct explore_state *state, int ticks) {
    struct decision decision = {};
    const struct elect *all[REFERENCE_NODES_MAX];
    const int64_t then_us = state->now_us + ticks * checker_config.tick_us;
    for (int k = 0; k < BOUND_COUNT; k++)
        decision.left[fault_of[k]] = state->faults_left[k];
    for (uint8_t i = 0; i < checker_config.cluster.node_count; i++)
        all[i] = &state->node[i].elect;
    for (uint8_t i = 0; i < checker_config.cluster.node_count; i++) {
        const struct explore_node *node = &state->node[i];
        decision.node[i].status = node->status == EXPLORE_NODE_UP     ? ' '
                                  : node->status == EXPLORE_NODE_DOWN ? 'x'
                                                                      : '~';
        decision.node[i].blocked = (uint8_t)state->blocked[i].bits;
        decision.node[i].is_member = set_has(state->active_list.members, i);
        decision_describe(&decision, i, all, &checker_config.cluster,
                          node_clock_to_local(&node->clock, then_us), checker_config.unit_us);
    }
    return decision;
}

static bool is_tick(struct move move) {
    return move.kind == MOVE_TICK || move.kind == MOVE_TICK_LATE;
}

/* If a move skips ticks, the skipped ticks are collected too. */
static enum expand_result collect(void *context, const uint8_t *packed, size_t bytes, bool alone,
                                  struct successors *out) {
    struct explore_state state;
    struct move moves[MOVES_MAX];
    unpack_state(packed, bytes, &checker_config, &state);
    for (int k = explore_enabled_moves(&state, moves); k-- > 0;) {
        for (int ticks = 0; is_tick(moves[k]) && ticks < moves[k].operand; ticks++)
            decisions_add(&collected, decision_after(&state, ticks));
    }
    return election_model(&checker_config).expand(context, packed, bytes, alone, out);
}

static struct search_result run_model_checker(const char *name, const char *options,
                                              unsigned reductions) {
    static struct explore_result result;
    const struct search_limits limits = { .jobs = 1,
                                          .states_max = states_max,
                                          .memory_max_bytes = 1 << 30 };
    REQUIRE(configure(&checker_config, options, reductions));
    explore_run(&checker_config, &limits, &result);
    const bool is_endless =
        result.is_violated && (result.path.loop_start >= 0 || result.path.has_unbounded_terms);
    struct search_result search_result = {
        .name = name,
        .states = result.stats.states,
        .is_stopped = !result.is_violated && result.stats.limit_reached != LIMIT_NONE,
        .is_partial = result.stats.beyond_term_bound + result.stats.overflows > 0,
        .violated = result.is_violated ? result.path.violation.property : PROPERTY_COUNT,
        .recovery_ticks = is_endless ? REFERENCE_NEVER : result.liveness.longest_recovery_ticks,
    };
    if (search_result.is_stopped ||
        (result.is_violated && search_result.violated != PROPERTY_RECOVERY))
        return search_result;

    checker_config.checks_liveness = false;
    struct model model = election_model(&checker_config);
    model.expand = collect;
    collected = (struct decisions){};
    search_close(search_run(&model, &limits, &result.stats));
    search_result.is_stopped = result.stats.limit_reached != LIMIT_NONE;
    search_result.decisions = collected;
    return search_result;
}

static void to_units(int64_t *time_us) {
    if (*time_us != TIME_DISTANT_PAST)
        *time_us /= EXPLORE_UNIT_US;
}

/* Passes the start states of `--set start=any` to the reference search, because they are not
 * documented in detail. */
static void set_arbitrary_start(uint64_t start, struct elect nodes[]) {
    for (struct elect *e = nodes; e < nodes + checker_config.cluster.node_count; e++) {
        explore_set_arbitrary_state(&checker_config, &start, e);
        to_units(&e->vote_until_us), to_units(&e->candidate_since_us);
    }
}

static struct reference_query reference_query(void) {
    struct reference_query query = { .config = checker_config.cluster,
                                     .tick = (int)(checker_config.tick_us / checker_config.unit_us),
                                     .hop_ticks = checker_config.ticks.hop,
                                     .drift = checker_config.has_drift,
                                     .channel = checker_config.queue_capacity,
                                     .between_ticks = checker_config.faults_only_between_ticks,
                                     .liveness = checker_config.checks_liveness,
                                     .states_max = 4 * states_max,
                                     .init_nodes = checker_config.has_arbitrary_start
                                                       ? set_arbitrary_start
                                                       : NULL };
    query.starts = explore_initial_state_count(&checker_config) >>
                   (checker_config.has_drift ? checker_config.cluster.node_count : 0);
#define X(symbol, field, word, help) to_units(&query.config.timers.field);
    TIMERS(X)
#undef X
    to_units(&query.config.timers.round_us);
    for (int k = 0; k < BOUND_COUNT; k++)
        query.faults[fault_of[k]] = checker_config.bound[k];
    for (size_t k = 0; k < COUNT_OF(safety); k++) {
        if (checker_config.properties >> safety[k] & 1 &&
            property_applies(safety[k], &subject_builtin, checker_config.cluster.policy))
            query.checked |= 1u << atoi(property_code(safety[k]) + 1);
    }
    return query;
}

static struct search_result run_reference(const char *options) {
    REQUIRE(configure(&checker_config, options, 0));
    const struct reference_query query = reference_query();
    const struct reference_result plain = reference_search(&query);
    struct search_result search_result = { "the plain search",
                                           plain.states,
                                           plain.is_stopped && !plain.violated,
                                           plain.is_stopped || plain.moves_beyond_term_max > 0,
                                           PROPERTY_COUNT,
                                           plain.recovery_ticks,
                                           plain.decisions };
    for (size_t k = 0; k < COUNT_OF(safety); k++) {
        if (plain.violated == atoi(property_code(safety[k]) + 1))
            search_result.violated = safety[k];
    }
    return search_result;
}

/* ---- comparison ---- */

static int tests, failures;

static void tap_check(bool holds, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void tap_check(bool holds, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    printf("%s %d - ", holds ? "ok" : "not ok", ++tests);
    vprintf(format, arguments);
    printf("\n");
    va_end(arguments);
    failures += !holds;
}

static bool is_unsafe(const struct search_result *search_result) {
    return search_result->violated != PROPERTY_COUNT &&
           search_result->violated != PROPERTY_RECOVERY;
}

static void print_result(const struct search_result *self) {
    printf("# %s: %s%s, %" PRIu64 " states, %zu decisions, recovery %d\n", self->name,
           self->is_stopped                   ? "stopped"
           : self->violated == PROPERTY_COUNT ? "holds"
                                              : property_code(self->violated),
           self->is_partial ? " (in part)" : "", self->states, self->decisions.count,
           self->recovery_ticks);
}

/* Returns true if `other` finds everything that `self` finds. */
static bool is_subset(const struct search_result *self, const struct search_result *other) {
    if (is_unsafe(self) || is_unsafe(other))
        return is_unsafe(other);
    int missing = 0;
    for (size_t k = 0; k < self->decisions.count; k++) {
        if (decisions_have(&other->decisions, self->decisions.v[k]) || ++missing > 4)
            continue;
        printf("# in %s, but not in %s: ", self->name, other->name);
        decision_print(self->decisions.v[k], stdout);
    }
    return missing == 0 && self->recovery_ticks <= other->recovery_ticks;
}

/* With broken rules, the reduction `unused acks` may reach a plan that no real behaviour has (seed
 * 997).  This hides no violation. */
static void clear_plans(struct search_result *self) {
    struct decisions all = self->decisions;
    self->decisions = (struct decisions){};
    for (size_t k = 0; k < all.count; k++) {
        for (int i = 0; i < REFERENCE_NODES_MAX; i++)
            all.v[k].node[i].plan = (struct plan){};
        decisions_add(&self->decisions, all.v[k]);
    }
    free(all.v);
}

enum result { TOO_LARGE, DIFFER, AGREE };

struct outcome {
    enum result kind;
    bool is_reference_stopped;
    enum property violated;
};

static bool prints_results;

static struct outcome compare(const char *options, bool allows_more_plans) {
    struct search_result full = run_model_checker("no reductions", options, 1 << REDUCE_TERMS);
    if (full.is_stopped) {
        free(full.decisions.v);
        return (struct outcome){ .kind = TOO_LARGE };
    }
    struct search_result plain = run_reference(options);
    /* A reduction may postpone the violating move, and a random walk may have found it. */
    states_max *= 64;
    struct search_result reduced = run_model_checker("all reductions", options, REDUCE_ALL);
    states_max /= 64;

    /* If several properties are violated, each search may find a different one first.  If terms
     * rise without bound, the reference search stops at a different term.  It also computes the
     * longest recovery, but does not know the bound of the recovery property. */
    bool agree = !reduced.is_stopped &&
                 (reduced.violated == PROPERTY_COUNT) == (full.violated == PROPERTY_COUNT);
    agree &= is_subset(&full, &reduced);
    agree &= reduced.is_partial || is_subset(&plain, &reduced);
    if (allows_more_plans)
        clear_plans(&reduced), clear_plans(&full), clear_plans(&plain);
    agree &= is_subset(&reduced, &full);
    agree &= plain.is_partial || is_subset(&reduced, &plain);
    if (!agree || prints_results)
        print_result(&reduced), print_result(&full), print_result(&plain);
    free(reduced.decisions.v), free(full.decisions.v), free(plain.decisions.v);
    return (struct outcome){ agree ? AGREE : DIFFER, plain.is_stopped, reduced.violated };
}

static void compare_small(const char *options) {
    const struct outcome outcome = compare(options, false);
    const bool is_large = outcome.kind == TOO_LARGE || outcome.is_reference_stopped;
    tap_check(outcome.kind == AGREE && !is_large, "%s%s", options,
              is_large ? ": too many states" : "");
}

/* Pauses and late messages produce the most states, so the sample never combines two of them. */
static void compare_pairs(bool all, const char *ring) {
    const unsigned slow = 1u << BOUND_PAUSES | 1u << BOUND_LATE;
    for (int a = 0; a < BOUND_COUNT; a++) {
        for (int b = a; b < BOUND_COUNT; b++) {
            if (!all && (slow >> a & slow >> b & 1) != 0)
                continue;
            const char *second = a == b ? "2" : text_temp("1,%s=1", bound_names[b]);
            compare_small(text_temp("%s --set %s=%s", ring, bound_names[a], second));
        }
    }
}

/* ---- random broken elections ---- */

/* Returns true for one in five random elections and random walks. */
static bool is_between_ticks(uint64_t seed) {
    return seed % 5 == 0;
}

/* Compares the first election generated from `seed` that is small enough. */
static struct outcome compare_random_election(uint64_t seed) {
    struct rng rng;
    rng_init(&rng, seed);
    for (;;) {
        struct text options = text_local(400);
        const uint32_t nodes = 2 + rng_below(&rng, 9) / 4;
        append_random_ring(&rng, nodes, 5 - nodes, &options);
        if (nodes == 2 && rng_below(&rng, 12) == 0)
            text_append(&options, " --set start=any");
        if (is_between_ticks(seed))
            text_append(&options, " --set between-ticks");
        append_random_flaws(&rng, &options);
        if (!configure(&checker_config, options.data, 0) ||
            explore_initial_state_count(&checker_config) > states_max)
            continue;
        const struct outcome outcome = compare(options.data, true);
        if (outcome.kind == TOO_LARGE)
            continue;
        tap_check(outcome.kind == AGREE, "seed %" PRIu64 ": %s", seed, options.data);
        return outcome;
    }
}

static void compare_random_elections(uint64_t first, uint64_t last) {
    uint64_t verdicts[PROPERTY_COUNT + 1] = {}, kinds = 0;
    limit_states(4000);
    for (uint64_t seed = first; seed <= last; seed++)
        verdicts[compare_random_election(seed).violated]++;
    struct text reported = text_local(200);
    for (int k = 0; k < PROPERTY_COUNT; k++) {
        if (verdicts[k] > 0)
            text_appendf(&reported, ", %" PRIu64 " break %s", verdicts[k], property_code(k));
        kinds += verdicts[k] > 0;
    }
    const uint64_t count = last - first + 1, passing = verdicts[PROPERTY_COUNT];
    tap_check(count < 100 || (passing > count / 4 && passing < count * 3 / 4 && kinds >= 5),
              "the verdicts are mixed: %" PRIu64 " hold%s", passing, reported.data);
}

/* ---- small searches, depth first ---- */

enum { SLOTS = 1 << 18 };

static struct {
    uint32_t number; /* search number */
    uint32_t states;
    struct slot {
        uint64_t fingerprint;
        uint32_t number; /* the search that last used this slot */
    } slot[SLOTS];
} seen;

static void clear_seen(void) {
    seen.number++;
    seen.states = 0;
}

/* Returns the slot of the state with this mark, or a free slot. */
static struct slot *slot_of(const uint8_t *packed, size_t bytes, int mark) {
    const uint64_t fingerprint = search_fingerprint(packed, bytes) + (uint64_t)mark;
    uint32_t at = fingerprint % SLOTS;
    while (seen.slot[at].number == seen.number && seen.slot[at].fingerprint != fingerprint)
        at = (at + 1) % SLOTS;
    seen.slot[at].fingerprint = fingerprint;
    return &seen.slot[at];
}

/* Marks the state as seen.  Returns true if the current search had not seen it. */
static bool is_new(const uint8_t *packed, size_t bytes, int mark) {
    struct slot *slot = slot_of(packed, bytes, mark);
    if (slot->number == seen.number)
        return false;
    slot->number = seen.number;
    REQUIRE(++seen.states < SLOTS);
    return true;
}

/* The moves of a state and their successor states. */
struct transitions {
    int count; /* 0: some move violates a property */
    struct move move[MOVES_MAX];
    const uint8_t *to[MOVES_MAX];
    uint16_t bytes[MOVES_MAX]; /* 0: the move exceeds the bounds */
    uint8_t space[];
};

/* The caller frees the result. */
static struct transitions *transitions_from(struct explore_config *config, const uint8_t *packed,
                                            size_t bytes) {
    static struct explore_state state;
    static struct successor next[MOVES_MAX];
    static uint8_t space[MOVES_MAX * PACK_BYTES_MAX];
    struct successors out = { .items = next, .states = space };
    election_model(config).expand(config, packed, bytes, true, &out);
    struct transitions *self = malloc(sizeof *self + out.used_bytes);
    REQUIRE(self != NULL);
    unpack_state(packed, bytes, config, &state);
    self->count = out.violation_rank != 0 ? 0 : explore_enabled_moves(&state, self->move);
    REQUIRE(out.violation_rank != 0 || out.count == (size_t)self->count);
    const uint8_t *at = memcpy(self->space, space, out.used_bytes);
    for (int k = 0; k < self->count; at += next[k++].bytes)
        self->to[k] = at, self->bytes[k] = next[k].bytes;
    return self;
}

static size_t pack_start(uint32_t start, uint8_t packed[PACK_BYTES_MAX]) {
    struct successor first;
    struct successors out = { .items = &first, .states = packed };
    election_model(&checker_config).initial_state(&checker_config, start, &out);
    return out.used_bytes;
}

static const char *fixed_ring; /* used for all walks; NULL: a random ring per walk */

/* Seeds `c` and sets `checker_config` to the fixed ring, or else to a random ring with three to
 * five nodes and up to three faults.  One in three random rings has flaws. */
static void choose_large_ring(struct rng *c, uint64_t seed, char *options, size_t size) {
    rng_init(c, seed);
    if (fixed_ring != NULL) {
        snprintf(options, size, "%s", fixed_ring);
        REQUIRE(configure(&checker_config, options, REDUCE_ALL));
        checker_config.checks_liveness = false;
        return;
    }
    do {
        struct text text = text_init(options, size);
        const uint32_t tenths = rng_below(c, 10);
        append_random_ring(c, tenths < 6 ? 3 : tenths < 9 ? 4 : 5, 3, &text);
        if (is_between_ticks(seed))
            text_append(&text, " --set between-ticks");
        if (rng_below(c, 3) == 0)
            append_random_flaws(c, &text);
    } while (!configure(&checker_config, options, REDUCE_ALL));
    checker_config.checks_liveness = false;
}

/* ---- following a walk ---- */

static struct {
    struct reference_walk walk;
    bool may_save_faults; /* may omit faults that did not affect the walk */
    int ticks_max;        /* the furthest tick reached */
} following;

/* Returns true if the state matches the walk during these ticks. */
static bool is_as_walked(const struct explore_state *state, int tick, int ticks) {
    for (int k = 0; k < ticks && tick + k < following.walk.ticks; k++) {
        const struct decision decision = decision_after(state, k);
        const size_t bytes = following.may_save_faults ? sizeof decision.node : sizeof decision;
        if (memcmp(&decision, &following.walk.decision[tick + k], bytes) != 0)
            return false;
        if (tick + k >= following.ticks_max)
            following.ticks_max = tick + k + 1;
    }
    return true;
}

/* Returns true if the state has only faults that the walk has in this tick. */
static bool is_near_walk(const struct explore_state *state, int tick) {
    const struct reference_walk *walk = &following.walk;
    const struct reference_hint *hint = &walk->hint[tick];
    /* The outcome of an acknowledgement may be chosen when it is sent. */
    const int later = tick + (following.may_save_faults ? checker_config.ticks.hop : 0);
    for (int k = 0; k < BOUND_COUNT && later < walk->ticks; k++) {
        if (state->faults_left[k] < walk->decision[later].left[fault_of[k]])
            return false;
    }
    for (int i = 0; i < checker_config.cluster.node_count; i++) {
        const enum explore_node_status status = state->node[i].status;
        const unsigned same_status = status == EXPLORE_NODE_UP     ? hint->up
                                     : status == EXPLORE_NODE_DOWN ? hint->down
                                                                   : hint->paused;
        if ((same_status >> i & 1) == 0 || (state->blocked[i].bits & ~hint->blocked[i]) != 0)
            return false;
    }
    return true;
}

/* Returns true if the model checker can reproduce the walk's remaining decisions from this state,
 * and its final violation if there is one.  An earlier violation or a limit also counts, because
 * both end a search. */
static bool can_follow(const uint8_t *packed, size_t bytes, int tick) {
    static struct explore_state state;
    const struct reference_walk *walk = &following.walk;
    if (bytes == 0 || seen.states > states_max)
        return true;
    if (tick >= walk->ticks && !walk->violated)
        return true;
    if (tick > walk->ticks)
        return false;
    unpack_state(packed, bytes, &checker_config, &state);
    if (!is_near_walk(&state, tick) || !is_new(packed, bytes, tick))
        return false;

    struct transitions *transitions = transitions_from(&checker_config, packed, bytes);
    int ticks[MOVES_MAX]; /* duration of each move; -1: diverges from the walk */
    for (int k = 0; k < transitions->count; k++) {
        ticks[k] = is_tick(transitions->move[k]) ? transitions->move[k].operand : 0;
        if (!is_as_walked(&state, tick, ticks[k]))
            ticks[k] = -1;
    }
    bool follows = transitions->count == 0;
    for (int k = 0; k < transitions->count && !follows; k++)
        follows =
            ticks[k] >= 0 && can_follow(transitions->to[k], transitions->bytes[k], tick + ticks[k]);
    free(transitions);
    return follows;
}

static bool can_follow_walk(bool may_save_faults) {
    following.may_save_faults = may_save_faults;
    following.ticks_max = 0;
    clear_seen();
    for (uint32_t start = 0; start < explore_initial_state_count(&checker_config); start++) {
        uint8_t packed[PACK_BYTES_MAX];
        if (can_follow(packed, pack_start(start, packed), 0))
            return true;
    }
    return false;
}

static enum result follow_a_walk(uint64_t seed) {
    struct rng rng;
    char options[400];
    choose_large_ring(&rng, seed, options, sizeof options);
    const struct reference_query query = reference_query();
    reference_walk(&query, seed, &following.walk);

    /* The first attempt is much faster and usually succeeds. */
    if (can_follow_walk(false) && seen.states <= states_max)
        return AGREE;
    if (can_follow_walk(true))
        return seen.states <= states_max ? AGREE : TOO_LARGE;
    printf("# walk %" PRIu64 ", %s: check cannot follow to its last line\n", seed, options);
    for (int tick = 0; tick <= following.ticks_max && tick < following.walk.ticks; tick++) {
        printf("# %4d ", tick);
        decision_print(following.walk.decision[tick], stdout);
    }
    if (following.ticks_max == following.walk.ticks)
        printf("#      S%d is violated\n", following.walk.violated);
    return DIFFER;
}

static void follow_walks(const char *ring, uint64_t first, uint64_t last) {
    uint64_t results[AGREE + 1] = {};
    fixed_ring = ring;
    limit_states(1000);
    for (uint64_t seed = first; seed <= last && results[DIFFER] < 5; seed++)
        results[follow_a_walk(seed)]++;
    tap_check(results[DIFFER] == 0 && results[TOO_LARGE] <= results[AGREE] / 4,
              "%s: check can follow %" PRIu64 " random walks; %" PRIu64
              " more take too long to tell",
              ring != NULL ? ring : "random rings", results[AGREE], results[TOO_LARGE]);
}

/* ---- the rest of a tick, in every order ----
 *
 * A successor that one state loses through a wrong ordering is usually reached from another state,
 * so a complete search rarely exposes the bug.
 */

enum { SOME_ORDERS, EVERY_ORDER };

/* Returns true if the reduced orders reach this state, possibly with more faults left. */
static bool is_covered(const uint8_t *packed, size_t bytes) {
    if (slot_of(packed, bytes, SOME_ORDERS)->number == seen.number)
        return true;
    for (int k = 0; k < BOUND_COUNT; k++) {
        struct explore_state state;
        uint8_t better[PACK_BYTES_MAX];
        unpack_state(packed, bytes, &checker_config, &state);
        if (state.faults_left[k]++ < checker_config.bound[k] &&
            is_covered(better, pack_state(&state, better)))
            return true;
    }
    return false;
}

/* Marks all states reachable within the tick.  Returns true if a move violates a property. */
static bool finish_tick(struct explore_config *config, const uint8_t *packed, size_t bytes,
                        int mark, int *missed) {
    if (bytes == 0 || seen.states > states_max || !is_new(packed, bytes, mark))
        return false;
    struct transitions *transitions = transitions_from(config, packed, bytes);
    bool violates = transitions->count == 0;
    for (int k = 0; k < transitions->count && !violates; k++) {
        if (is_tick(transitions->move[k]))
            *missed += !is_covered(packed, bytes);
        else
            violates = finish_tick(config, transitions->to[k], transitions->bytes[k], mark, missed);
    }
    free(transitions);
    return violates;
}

/* Describes what the reduction `order of steps` loses from this state, or returns NULL. */
static const char *lost_from(struct explore_config *every, const uint8_t *packed, size_t bytes) {
    int missed = 0;
    clear_seen();
    if (finish_tick(&checker_config, packed, bytes, SOME_ORDERS, &missed))
        return NULL;
    if (finish_tick(every, packed, bytes, EVERY_ORDER, &missed))
        return "a violation";
    return missed > 0 ? "a state in which time may pass" : NULL;
}

static void print_state(const uint8_t *packed, size_t bytes) {
    struct explore_state state;
    struct move moves[MOVES_MAX];
    unpack_state(packed, bytes, &checker_config, &state);
    printf("#  ");
    decision_print(decision_after(&state, 0), stdout);
    for (int k = 0; k < state.inflight_count; k++) {
        const struct message *m = &state.inflight[k].message;
        printf("#   %d: %s > %s %s%s of %s, term %u, signed by %s\n", k, node_name(m->from),
               node_name(state.inflight[k].to), m->direct ? "direct " : "", message_names[m->kind],
               node_name(m->origin), m->term, short_set(m->votes).data);
    }
    printf("#   check tries (enum move_kind, a, b):");
    for (int k = 0, count = explore_enabled_moves(&state, moves); k < count; k++)
        printf(" %d,%d,%d", moves[k].kind, moves[k].operand, moves[k].receiver);
    printf("\n");
}

/* Walks randomly through the model checker's states, and tests some of the states in which the
 * reduction omits a move. */
static bool keeps_all_orders(uint64_t seed, uint64_t *tried) {
    struct rng rng;
    char options[400];
    uint8_t packed[PACK_BYTES_MAX];
    choose_large_ring(&rng, seed, options, sizeof options);
    struct explore_config every = checker_config;
    every.reductions &= ~(1u << REDUCE_ORDER);
    size_t bytes =
        pack_start(rng_below(&rng, (uint32_t)explore_initial_state_count(&checker_config)), packed);
    const uint32_t steps_per_fault = 2u << rng_below(&rng, 4);

    for (int step = 0; step < 120 && bytes > 0; step++) {
        struct transitions *all = transitions_from(&every, packed, bytes),
                           *some = transitions_from(&checker_config, packed, bytes);
        const bool tries =
            some->count != all->count && (all->count == 0 || rng_below(&rng, 2) == 0);
        const char *lost = tries ? lost_from(&every, packed, bytes) : NULL;
        if (lost != NULL) {
            printf("# order %" PRIu64 ", %s: %s is lost from\n", seed, options, lost);
            print_state(packed, bytes);
        }
        *tried += tries;
        const bool wants_fault = rng_below(&rng, steps_per_fault) == 0;
        int k = 0, choices = 0;
        for (int other = 0; other < all->count; other++) {
            const bool is_fault = all->move[other].kind >= MOVE_FIRST_FAULT;
            if ((wants_fault || !is_fault) && rng_below(&rng, ++choices) == 0)
                k = other;
        }
        bytes = all->count > 0 ? all->bytes[k] : 0;
        if (bytes > 0)
            memcpy(packed, all->to[k], bytes);
        free(all), free(some);
        if (lost != NULL)
            return false;
    }
    return true;
}

static void try_orders(const char *ring, uint64_t first, uint64_t last) {
    uint64_t tried = 0, failed = 0;
    fixed_ring = ring;
    limit_states(300);
    for (uint64_t seed = first; seed <= last && failed < 5; seed++)
        failed += !keeps_all_orders(seed, &tried);
    tap_check(failed == 0 && tried > 0,
              "%s: from %" PRIu64
              " states on random walks, every order ends its tick as some order of check does",
              ring != NULL ? ring : "random rings", tried);
}

/* ---- test selection ---- */

static void compare_all(bool all) {
    limit_states(400000);
    compare_pairs(all, "-n 2 --quorum majority");
    compare_pairs(all, "-n 2 --quorum majority --set between-ticks");
    for (size_t k = 0; k < COUNT_OF(small_rings); k++) {
        const bool is_long = small_rings[k][0] == '+';
        if (all || !is_long)
            compare_small(small_rings[k] + is_long);
    }
    compare_random_elections(1, all ? 250 : 125);
    follow_walks(NULL, 1, all ? 1875 : 375);
    try_orders(NULL, 1, all ? 12500 : 5000);
    for (size_t k = 0; k < COUNT_OF(large_rings); k++) {
        follow_walks(large_rings[k], 1, all ? 3000 : 300);
        try_orders(large_rings[k], 1, all ? 1000 : 100);
    }
}

static bool is_range(const char *variable, uint64_t *first, uint64_t *last) {
    const char *range = getenv(variable);
    if (range == NULL)
        return false;
    if (sscanf(range, "%" SCNu64 "..%" SCNu64, first, last) == 2)
        return true;
    printf("Bail out! %s=%s: expected FIRST..LAST\n", variable, range);
    exit(2);
}

int main(int count, char **arguments) {
    const char *all = getenv("ALL");
    uint64_t first, last;
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (is_range("AGREE_WALKS", &first, &last)) {
        follow_walks(arguments[1], first, last);
    } else if (is_range("AGREE_ORDERS", &first, &last)) {
        try_orders(arguments[1], first, last);
    } else if (count > 1) {
        prints_results = true;
        limit_states(2000000);
        for (int k = 1; k < count; k++)
            compare_small(arguments[k]);
    } else if (is_range("AGREE_SEEDS", &first, &last)) {
        compare_random_elections(first, last);
    } else {
        compare_all(all != NULL && *all != '\0');
    }
    printf("1..%d\n", tests);
    return failures > 0;
}
