/* slow: a search without reductions. */
/* Three searches must give the same answer: the model checker with all reductions, the same with
 * `--set reduction=no`, and the plain search of lib_plain.c.  An answer is the verdict and, where
 * all holds, the set of decisions and the longest recovery.  They are asked about chosen rings and
 * about random broken elections.  Larger rings are tried by random walks of the plain model:
 * the model checker must be able to go through the same decisions, tick by tick.
 *
 *     agree                       a sample; ALL=1: more
 *     agree '-n 2 --set pauses=1'     this ring, in the options of the model checker, with all
 * three answers AGREE_SEEDS=1..5000 agree   these random elections AGREE_WALKS=1..5000 agree these
 * random walks AGREE_ORDERS=1..5000 agree  the rest of a tick in every order, from states on these
 * walks AGREE_STATES=1000000        with any of them: the most states of one search
 *
 * With AGREE_WALKS or AGREE_ORDERS, all walks are on the ring that is given, if one is.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "unit/all_subjects.h"
#include "bench/explore/config.h"
#include "bench/explore/explore_state.h"
#include "bench/explore/moves.h"
#include "bench/explore/pack.h"
#include "bench/explore/search.h"
#include "bench/explore/search_election.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/timers.h"
#include "core/ring/node_clock.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"

#include "lib_plain.h"
#include "lib_rings.h"

/* Besides these, two nodes with every fault and every pair of faults, at any step and between
 * ticks.  `+`: only with ALL=1. */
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

/* Rows of README.md that have walks of their own. */
static const char *const large_rings[] = {
    "-n 5 --quorum majority --set pauses=1,cuts=1,between-ticks",
    "-n 5 --quorum active --set pauses=1,cuts=1,between-ticks",
};

/* ---- the three answers ---- */

struct answer {
    const char *name;
    uint64_t states;
    bool is_stopped;        /* at the limit of states */
    bool is_partial;        /* it has not followed all moves */
    enum property violated; /* PROPERTY_COUNT: none */
    int recovery_ticks;     /* PLAIN_NEVER: a leader may never come */
    struct decisions decisions;
};

static const enum plain_fault fault_of[BOUND_COUNT] = {
    [BOUND_KILLS] = PLAIN_KILL,  [BOUND_PAUSES] = PLAIN_PAUSE,
    [BOUND_LOSSES] = PLAIN_LOSS, [BOUND_DUPLICATES] = PLAIN_DUPLICATE,
    [BOUND_LATE] = PLAIN_LATE,   [BOUND_PARTITIONS] = PLAIN_PARTITION,
    [BOUND_CUTS] = PLAIN_CUT,    [BOUND_RESIGNS] = PLAIN_RESIGN,
};
static const enum property safety[] = { PROPERTY_S1, PROPERTY_S2, PROPERTY_S3, PROPERTY_S4,
                                        PROPERTY_S5, PROPERTY_S6, PROPERTY_S8 };

static uint64_t states_max;
static struct explore_config asked;
static struct decisions collected;

static void limit_states(uint64_t usual) {
    const char *wanted = getenv("AGREE_STATES");
    states_max = wanted != NULL ? strtoull(wanted, NULL, 10) : usual;
}

static struct decision decision_after(const struct explore_state *state, int ticks) {
    struct decision decision = { 0 };
    const struct elect *all[PLAIN_NODES_MAX];
    const int64_t then_us = state->now_us + ticks * asked.tick_us;
    for (int k = 0; k < BOUND_COUNT; k++)
        decision.left[fault_of[k]] = state->left[k];
    for (uint8_t i = 0; i < asked.elect.nodes; i++)
        all[i] = &state->node[i].elect;
    for (uint8_t i = 0; i < asked.elect.nodes; i++) {
        const struct explore_node *node = &state->node[i];
        decision.node[i].status = node->life == LIFE_UP ? ' ' : node->life == LIFE_DOWN ? 'x' : '~';
        decision.node[i].blocked = (uint8_t)state->blocked[i].bits;
        decision.node[i].is_member = set_has(state->active.members, i);
        decision_describe(&decision, i, all, &asked.elect, node_clock_local(&node->clock, then_us),
                          asked.unit_us);
    }
    return decision;
}

static bool is_tick(struct move move) {
    return move.kind == MOVE_TICK || move.kind == MOVE_TICK_LATE;
}

/* Where time jumps, the ticks in between count, too. */
static enum expansion collect(void *context, const uint8_t *packed, size_t bytes, bool alone,
                              struct successors *out) {
    struct explore_state state;
    struct move moves[MOVES_MAX];
    unpack_state(packed, bytes, &asked, &state);
    for (int k = explore_moves(&state, moves); k-- > 0;) {
        for (int ticks = 0; is_tick(moves[k]) && ticks < moves[k].a; ticks++)
            decisions_add(&collected, decision_after(&state, ticks));
    }
    return election_model(&asked).expand(context, packed, bytes, alone, out);
}

static struct answer ask_check(const char *name, const char *options, unsigned reductions) {
    static struct explore_result result;
    const struct search_limits limits = { .jobs = 1,
                                          .states_max = states_max,
                                          .memory_max = 1 << 30 };
    REQUIRE(configure(&asked, options, reductions) && explore_run(&asked, &limits, &result));
    const bool is_endless = result.violated && (result.path.loop >= 0 || result.path.race);
    struct answer answer = {
        .name = name,
        .states = result.stats.states,
        .is_stopped = !result.violated && result.stats.limit != LIMIT_NONE,
        .is_partial = result.stats.beyond_terms + result.stats.overflows > 0,
        .violated = result.violated ? result.path.violation.property : PROPERTY_COUNT,
        .recovery_ticks = is_endless ? PLAIN_NEVER : result.liveness.ticks_max,
    };
    if (answer.is_stopped || (result.violated && answer.violated != PROPERTY_L1))
        return answer;

    asked.liveness = false;
    struct model model = election_model(&asked);
    model.expand = collect;
    collected = (struct decisions){ 0 };
    search_close(search_run(&model, &limits, &result.stats));
    answer.is_stopped = result.stats.limit != LIMIT_NONE;
    answer.decisions = collected;
    return answer;
}

static void to_units(int64_t *time_us) {
    if (*time_us != TIME_PAST)
        *time_us /= EXPLORE_UNIT_US;
}

/* What `--set start=any` stands for is not documented in detail, so the plain search is told. */
static void begin_anywhere(uint64_t start, struct elect nodes[]) {
    for (struct elect *e = nodes; e < nodes + asked.elect.nodes; e++) {
        explore_any_state(&asked, &start, e);
        to_units(&e->vote_until_us), to_units(&e->candidate_since_us);
    }
}

static struct plain_question plain_question(void) {
    struct plain_question question = { .config = asked.elect,
                                       .tick = (int)(asked.tick_us / asked.unit_us),
                                       .hop_ticks = asked.ticks.hop,
                                       .drift = asked.drift,
                                       .channel = asked.channel,
                                       .between_ticks = asked.between_ticks,
                                       .liveness = asked.liveness,
                                       .states_max = 4 * states_max,
                                       .begin_with = asked.any ? begin_anywhere : NULL };
    question.starts = explore_starts(&asked) >> (asked.drift ? asked.elect.nodes : 0);
#define X(symbol, field, word, help) to_units(&question.config.timers.field);
    TIMERS(X)
#undef X
    to_units(&question.config.timers.ring_us);
    for (int k = 0; k < BOUND_COUNT; k++)
        question.faults[fault_of[k]] = asked.bound[k];
    for (size_t k = 0; k < COUNT_OF(safety); k++) {
        if (asked.properties >> safety[k] & 1 &&
            property_applies(safety[k], &subject_builtin, asked.elect.policy))
            question.judged |= 1u << atoi(property_code(safety[k]) + 1);
    }
    return question;
}

static struct answer ask_plain(const char *options) {
    REQUIRE(configure(&asked, options, 0));
    const struct plain_question question = plain_question();
    const struct plain_answer plain = plain_search(&question);
    struct answer answer = { "the plain search",
                             plain.states,
                             plain.is_stopped && !plain.violated,
                             plain.is_stopped || plain.beyond > 0,
                             PROPERTY_COUNT,
                             plain.recovery_ticks,
                             plain.decisions };
    for (size_t k = 0; k < COUNT_OF(safety); k++) {
        if (plain.violated == atoi(property_code(safety[k]) + 1))
            answer.violated = safety[k];
    }
    return answer;
}

/* ---- comparing them ---- */

static int tests, failures;

static void claim(bool holds, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void claim(bool holds, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    printf("%s %d - ", holds ? "ok" : "not ok", ++tests);
    vprintf(format, arguments);
    printf("\n");
    va_end(arguments);
    failures += !holds;
}

static bool is_unsafe(const struct answer *answer) {
    return answer->violated != PROPERTY_COUNT && answer->violated != PROPERTY_L1;
}

static void print_answer(const struct answer *self) {
    printf("# %s: %s%s, %" PRIu64 " states, %zu decisions, recovery %d\n", self->name,
           self->is_stopped                   ? "stopped"
           : self->violated == PROPERTY_COUNT ? "holds"
                                              : property_code(self->violated),
           self->is_partial ? " (in part)" : "", self->states, self->decisions.count,
           self->recovery_ticks);
}

/* Does `other` find all that `self` finds? */
static bool is_within(const struct answer *self, const struct answer *other) {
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

/* With broken rules, `unused acks` may reach a plan that no behaviour has (seed 997).  That hides
 * no violation. */
static void forget_plans(struct answer *self) {
    struct decisions all = self->decisions;
    self->decisions = (struct decisions){ 0 };
    for (size_t k = 0; k < all.count; k++) {
        for (int i = 0; i < PLAIN_NODES_MAX; i++)
            all.v[k].node[i].plan = (struct plan){ 0 };
        decisions_add(&self->decisions, all.v[k]);
    }
    free(all.v);
}

enum result { TOO_LARGE, DIFFER, AGREE };

struct outcome {
    enum result kind;
    bool is_plain_stopped;
    enum property violated;
};

static bool prints_answers;

static struct outcome compare(const char *options, bool allows_more_plans) {
    struct answer full = ask_check("no reductions", options, 1 << REDUCE_TERMS);
    if (full.is_stopped) {
        free(full.decisions.v);
        return (struct outcome){ .kind = TOO_LARGE };
    }
    struct answer plain = ask_plain(options);
    /* a reduction may put off the move that violates, and a random walk may have found it */
    states_max *= 64;
    struct answer reduced = ask_check("all reductions", options, REDUCE_ALL);
    states_max /= 64;

    /* Of several violated properties, each search may meet another one first.  Where terms rise
     * without end, the plain search follows them to another height.  And it finds the longest
     * recovery, but does not know what L1 allows. */
    bool agree = !reduced.is_stopped &&
                 (reduced.violated == PROPERTY_COUNT) == (full.violated == PROPERTY_COUNT);
    agree &= is_within(&full, &reduced);
    agree &= reduced.is_partial || is_within(&plain, &reduced);
    if (allows_more_plans)
        forget_plans(&reduced), forget_plans(&full), forget_plans(&plain);
    agree &= is_within(&reduced, &full);
    agree &= plain.is_partial || is_within(&reduced, &plain);
    if (!agree || prints_answers)
        print_answer(&reduced), print_answer(&full), print_answer(&plain);
    free(reduced.decisions.v), free(full.decisions.v), free(plain.decisions.v);
    return (struct outcome){ agree ? AGREE : DIFFER, plain.is_stopped, reduced.violated };
}

static void compare_small(const char *options) {
    const struct outcome outcome = compare(options, false);
    const bool is_large = outcome.kind == TOO_LARGE || outcome.is_plain_stopped;
    claim(outcome.kind == AGREE && !is_large, "%s%s", options, is_large ? ": too many states" : "");
}

/* Pauses and late messages have the most states: the sample has no two of them. */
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

/* Of the random elections and of the random walks, one in five. */
static bool is_between_ticks(uint64_t seed) {
    return seed % 5 == 0;
}

/* The first of this seed that is small enough. */
static struct outcome compare_random_election(uint64_t seed) {
    struct rng rng;
    rng_init(&rng, seed);
    for (;;) {
        struct text options = text_local(400);
        const uint32_t nodes = 2 + rng_below(&rng, 9) / 4;
        add_random_ring(&rng, nodes, 5 - nodes, &options);
        if (nodes == 2 && rng_below(&rng, 12) == 0)
            text_add(&options, " --set start=any");
        if (is_between_ticks(seed))
            text_add(&options, " --set between-ticks");
        add_random_flaws(&rng, &options);
        if (!configure(&asked, options.data, 0) || explore_starts(&asked) > states_max)
            continue;
        const struct outcome outcome = compare(options.data, true);
        if (outcome.kind == TOO_LARGE)
            continue;
        claim(outcome.kind == AGREE, "seed %" PRIu64 ": %s", seed, options.data);
        return outcome;
    }
}

static void compare_random_elections(uint64_t first, uint64_t last) {
    uint64_t verdicts[PROPERTY_COUNT + 1] = { 0 }, kinds = 0;
    limit_states(4000);
    for (uint64_t seed = first; seed <= last; seed++)
        verdicts[compare_random_election(seed).violated]++;
    struct text told = text_local(200);
    for (int k = 0; k < PROPERTY_COUNT; k++) {
        if (verdicts[k] > 0)
            text_addf(&told, ", %" PRIu64 " break %s", verdicts[k], property_code(k));
        kinds += verdicts[k] > 0;
    }
    const uint64_t count = last - first + 1, holding = verdicts[PROPERTY_COUNT];
    claim(count < 100 || (holding > count / 4 && holding < count * 3 / 4 && kinds >= 5),
          "the verdicts are mixed: %" PRIu64 " hold%s", holding, told.data);
}

/* ---- small searches, depth first ---- */

enum { SLOTS = 1 << 18 };

static struct {
    uint32_t number; /* of the search */
    uint32_t states;
    struct slot {
        uint64_t fingerprint;
        uint32_t number; /* of the search that has used the slot */
    } slot[SLOTS];
} seen;

static void forget_all(void) {
    seen.number++;
    seen.states = 0;
}

/* The slot of the state with this mark, or a free one for it. */
static struct slot *slot_of(const uint8_t *packed, size_t bytes, int mark) {
    const uint64_t fingerprint = search_fingerprint(packed, bytes) + (uint64_t)mark;
    uint32_t at = fingerprint % SLOTS;
    while (seen.slot[at].number == seen.number && seen.slot[at].fingerprint != fingerprint)
        at = (at + 1) % SLOTS;
    seen.slot[at].fingerprint = fingerprint;
    return &seen.slot[at];
}

/* Has this search not yet seen it?  Then it has now. */
static bool is_new(const uint8_t *packed, size_t bytes, int mark) {
    struct slot *slot = slot_of(packed, bytes, mark);
    if (slot->number == seen.number)
        return false;
    slot->number = seen.number;
    REQUIRE(++seen.states < SLOTS);
    return true;
}

/* The moves of a state, and where they lead. */
struct ways {
    int count; /* 0: one of them violates something */
    struct move move[MOVES_MAX];
    const uint8_t *to[MOVES_MAX];
    uint16_t bytes[MOVES_MAX]; /* 0: it leaves the bounds */
    uint8_t space[];
};

/* The caller frees them. */
static struct ways *ways_from(struct explore_config *config, const uint8_t *packed, size_t bytes) {
    static struct explore_state state;
    static struct successor next[MOVES_MAX];
    static uint8_t space[MOVES_MAX * PACK_BYTES_MAX];
    struct successors out = { .next = next, .states = space };
    election_model(config).expand(config, packed, bytes, true, &out);
    struct ways *self = malloc(sizeof *self + out.used);
    REQUIRE(self != NULL);
    unpack_state(packed, bytes, config, &state);
    self->count = out.violation != 0 ? 0 : explore_moves(&state, self->move);
    REQUIRE(out.violation != 0 || out.count == (size_t)self->count);
    const uint8_t *at = memcpy(self->space, space, out.used);
    for (int k = 0; k < self->count; at += next[k++].bytes)
        self->to[k] = at, self->bytes[k] = next[k].bytes;
    return self;
}

static size_t pack_start(uint32_t start, uint8_t packed[PACK_BYTES_MAX]) {
    struct successor first;
    struct successors out = { .next = &first, .states = packed };
    election_model(&asked).start(&asked, start, &out);
    return out.used;
}

static const char *given_ring; /* for all walks; NULL: each has its own */

/* Seeds `c`, and makes `asked` the given ring, or else one of three to five nodes with up to three
 * faults.  One in three of those has flaws. */
static void choose_large_ring(struct rng *c, uint64_t seed, char *options, size_t size) {
    rng_init(c, seed);
    if (given_ring != NULL) {
        snprintf(options, size, "%s", given_ring);
        REQUIRE(configure(&asked, options, REDUCE_ALL));
        asked.liveness = false;
        return;
    }
    do {
        struct text text = text_in(options, size);
        const uint32_t tenths = rng_below(c, 10);
        add_random_ring(c, tenths < 6 ? 3 : tenths < 9 ? 4 : 5, 3, &text);
        if (is_between_ticks(seed))
            text_add(&text, " --set between-ticks");
        if (rng_below(c, 3) == 0)
            add_random_flaws(c, &text);
    } while (!configure(&asked, options, REDUCE_ALL));
    asked.liveness = false;
}

/* ---- following a walk ---- */

static struct {
    struct plain_walk walk;
    bool may_save_faults; /* that had no effect on the walk */
    int ticks_max;        /* how far it could be followed */
} following;

/* Is the state as the walk was, while these ticks pass? */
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

/* Has it only such faults as the walk has in this tick? */
static bool is_near_walk(const struct explore_state *state, int tick) {
    const struct plain_walk *walk = &following.walk;
    const struct plain_hint *hint = &walk->hint[tick];
    /* the fate of an acknowledgement may be chosen when it is sent */
    const int later = tick + (following.may_save_faults ? asked.ticks.hop : 0);
    for (int k = 0; k < BOUND_COUNT && later < walk->ticks; k++) {
        if (state->left[k] < walk->decision[later].left[fault_of[k]])
            return false;
    }
    for (int i = 0; i < asked.elect.nodes; i++) {
        const enum life life = state->node[i].life;
        const unsigned alike = life == LIFE_UP     ? hint->up
                               : life == LIFE_DOWN ? hint->down
                                                   : hint->paused;
        if ((alike >> i & 1) == 0 || (state->blocked[i].bits & ~hint->blocked[i]) != 0)
            return false;
    }
    return true;
}

/* Can the model checker go on from this state through the rest of the walk's decisions, and to a
 * violation if the walk ends in one?  An earlier violation will do, for that ends a search; so will
 * a limit. */
static bool can_follow(const uint8_t *packed, size_t bytes, int tick) {
    static struct explore_state state;
    const struct plain_walk *walk = &following.walk;
    if (bytes == 0 || seen.states > states_max)
        return true;
    if (tick >= walk->ticks && !walk->violated)
        return true;
    if (tick > walk->ticks)
        return false;
    unpack_state(packed, bytes, &asked, &state);
    if (!is_near_walk(&state, tick) || !is_new(packed, bytes, tick))
        return false;

    struct ways *ways = ways_from(&asked, packed, bytes);
    int ticks[MOVES_MAX]; /* that each move takes; -1: it leaves the walk */
    for (int k = 0; k < ways->count; k++) {
        ticks[k] = is_tick(ways->move[k]) ? ways->move[k].a : 0;
        if (!is_as_walked(&state, tick, ticks[k]))
            ticks[k] = -1;
    }
    bool follows = ways->count == 0;
    for (int k = 0; k < ways->count && !follows; k++)
        follows = ticks[k] >= 0 && can_follow(ways->to[k], ways->bytes[k], tick + ticks[k]);
    free(ways);
    return follows;
}

static bool can_follow_walk(bool may_save_faults) {
    following.may_save_faults = may_save_faults;
    following.ticks_max = 0;
    forget_all();
    for (uint32_t start = 0; start < explore_starts(&asked); start++) {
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
    const struct plain_question question = plain_question();
    plain_walk(&question, seed, &following.walk);

    /* the first try is much faster, and mostly enough */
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
    uint64_t results[AGREE + 1] = { 0 };
    given_ring = ring;
    limit_states(1000);
    for (uint64_t seed = first; seed <= last && results[DIFFER] < 5; seed++)
        results[follow_a_walk(seed)]++;
    claim(results[DIFFER] == 0 && results[TOO_LARGE] <= results[AGREE] / 4,
          "%s: check can follow %" PRIu64 " random walks; %" PRIu64 " more take too long to tell",
          ring != NULL ? ring : "random rings", results[AGREE], results[TOO_LARGE]);
}

/* ---- the rest of a tick, in every order ----
 *
 * What one state loses by a wrong order, others mostly reach: a whole search seldom shows it. */

enum { SOME_ORDERS, EVERY_ORDER };

/* Do some orders reach the state, or the same one with more faults left? */
static bool is_covered(const uint8_t *packed, size_t bytes) {
    if (slot_of(packed, bytes, SOME_ORDERS)->number == seen.number)
        return true;
    for (int k = 0; k < BOUND_COUNT; k++) {
        struct explore_state state;
        uint8_t better[PACK_BYTES_MAX];
        unpack_state(packed, bytes, &asked, &state);
        if (state.left[k]++ < asked.bound[k] && is_covered(better, pack_state(&state, better)))
            return true;
    }
    return false;
}

/* Marks all states that can follow within the tick.  True: a move violates something. */
static bool finish_tick(struct explore_config *config, const uint8_t *packed, size_t bytes,
                        int mark, int *missed) {
    if (bytes == 0 || seen.states > states_max || !is_new(packed, bytes, mark))
        return false;
    struct ways *ways = ways_from(config, packed, bytes);
    bool violates = ways->count == 0;
    for (int k = 0; k < ways->count && !violates; k++) {
        if (is_tick(ways->move[k]))
            *missed += !is_covered(packed, bytes);
        else
            violates = finish_tick(config, ways->to[k], ways->bytes[k], mark, missed);
    }
    free(ways);
    return violates;
}

/* What `order of steps` loses from here, or NULL. */
static const char *lost_from(struct explore_config *every, const uint8_t *packed, size_t bytes) {
    int missed = 0;
    forget_all();
    if (finish_tick(&asked, packed, bytes, SOME_ORDERS, &missed))
        return NULL;
    if (finish_tick(every, packed, bytes, EVERY_ORDER, &missed))
        return "a violation";
    return missed > 0 ? "a state in which time may pass" : NULL;
}

static void print_state(const uint8_t *packed, size_t bytes) {
    struct explore_state state;
    struct move moves[MOVES_MAX];
    unpack_state(packed, bytes, &asked, &state);
    printf("#  ");
    decision_print(decision_after(&state, 0), stdout);
    for (int k = 0; k < state.flight_count; k++) {
        const struct message *m = &state.flight[k].message;
        printf("#   %d: %s > %s %s%s of %s, term %u, signed by %s\n", k, node_name(m->from),
               node_name(state.flight[k].to), m->direct ? "direct " : "", message_names[m->kind],
               node_name(m->origin), m->term, short_set(m->votes).data);
    }
    printf("#   check tries (enum move_kind, a, b):");
    for (int k = 0, count = explore_moves(&state, moves); k < count; k++)
        printf(" %d,%d,%d", moves[k].kind, moves[k].a, moves[k].b);
    printf("\n");
}

/* Walks through the states of the model checker, and tries some of those in which it leaves out a
 * move. */
static bool keeps_all_orders(uint64_t seed, uint64_t *tried) {
    struct rng rng;
    char options[400];
    uint8_t packed[PACK_BYTES_MAX];
    choose_large_ring(&rng, seed, options, sizeof options);
    struct explore_config every = asked;
    every.reductions &= ~(1u << REDUCE_ORDER);
    size_t bytes = pack_start(rng_below(&rng, (uint32_t)explore_starts(&asked)), packed);
    const uint32_t steps_per_fault = 2u << rng_below(&rng, 4);

    for (int step = 0; step < 120 && bytes > 0; step++) {
        struct ways *all = ways_from(&every, packed, bytes),
                    *some = ways_from(&asked, packed, bytes);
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
    given_ring = ring;
    limit_states(300);
    for (uint64_t seed = first; seed <= last && failed < 5; seed++)
        failed += !keeps_all_orders(seed, &tried);
    claim(failed == 0 && tried > 0,
          "%s: from %" PRIu64
          " states on random walks, every order ends its tick as some order of check does",
          ring != NULL ? ring : "random rings", tried);
}

/* ---- what is compared ---- */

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
        prints_answers = true;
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
