/* slow: it starts thousands of programs. */
/* The reductions of `test --only model -- PROGRAM` change no verdict and lose no state.  The
 * programs are the random broken elections of tests/data/nodes/random-bugs.c. */
#include "bench/check/model.h"
#include "bench/check/program_check.h"
#include "bench/explore/config.h"
#include "bench/explore/search.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/judge/unjudged.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/program/node_protocol.h"

#include "unit/program_shell.h"

static struct program_check check;
static const struct search_limits limits = { .jobs = 1,
                                             .states_max = 4000000,
                                             .memory_max = SIZE_MAX / 4 };

AFTER_EACH_TEST {
    program_check_close(&check);
    close_launcher();
}

/* Small enough to search without reductions.  Seeds with pre-vote are 1, 5, 9 and so on. */
static struct explore_config ring_for(int seed) {
    static const struct explore_config rings[] = {
        { .elect.nodes = 3, .highest_term = 2, .channel = 1, .bound = { [BOUND_KILLS] = 1 } },
        { .elect.nodes = 2, .highest_term = 2, .channel = 2, .bound = { [BOUND_KILLS] = 1 } },
        { .elect.nodes = 3, .highest_term = 2, .channel = 2, .bound = { [BOUND_DUPLICATES] = 1 } },
        { .elect.nodes = 3,
          .highest_term = 1,
          .channel = 2,
          .bound = { [BOUND_KILLS] = 1, [BOUND_LOSSES] = 1, [BOUND_DUPLICATES] = 1 } },
    };
    struct explore_config config = rings[seed % 4];
    config.properties = UINT32_MAX;
    return config;
}

static void check_program(const char *command, struct explore_config config) {
    program_check_close(&check);
    check = (struct program_check){ .header = header_of_programs(config.elect.nodes, US_PER_MS, 0),
                                    .config = config };
    check.header.engine = ENGINE_CHECK;
    if (program_check_run(&check, command, the_launcher(), &limits, &info) != ERR_NONE)
        fail_msg("%s: %s", command, info.text);
    assert_false(check.forgets);
}

static void check_seed(int seed, struct explore_config config, bool reduce) {
    static char command[300];
    const char *node = text_temp("%s/mistaken", the_launcher()->folder);
    if (access(node, X_OK) != 0)
        assert_int_equal(system(text_temp("cc -o %s tests/data/nodes/random-bugs.c", node)), 0);
    snprintf(command, sizeof command, "exec %s %d", node, seed);
    config.symmetry = reduce;
    config.first_pass = reduce ? 200 : 0;
    check_program(command, config);
}

/* ---- verdicts ---- */

/* Do the judges of a trace see the violation, too? */
static bool is_confirmed(void) {
    static struct monitor monitor;
    monitor_init(&monitor, &check.header, NULL);
    monitor.judged = UINT32_C(1) << check.broken;
    assert_true(program_check_replay(&check, &monitor.sink));
    const int64_t open_us = monitor_open_us(&monitor, monitor.state.now_us);
    if (open_us != TIME_PAST)
        monitor_time(&monitor, open_us + 1);
    return monitor.verdict.violations > 0;
}

static const char *verdict(void) {
    if (check.broken != PROPERTY_COUNT)
        return property_code(check.broken);
    assert_int_equal(check.stats.limit, LIMIT_NONE);
    if (!check.led)
        return "nobody leads";
    return check.unjudged.why[PROPERTY_L1] == UNJUDGED_NOT ? "holds" : "safe";
}

TEST(a_hundred_random_broken_elections_get_the_same_verdict_without_reductions) {
    int found[PROPERTY_COUNT + 1] = { 0 }, proved = 0, guided = 0, walks = 0;
    const int seeds = unless_all(23, 102);
    for (int seed = 0; seed < seeds; seed++) {
        struct explore_config config = ring_for(seed);
        check_seed(seed, config, true);
        const char *reduced = verdict();
        const enum property broken = check.broken;
        const uint32_t steps = check.steps;
        const bool fails = broken != PROPERTY_COUNT;
        found[broken]++;
        proved += check.sets;
        const bool walked = check.walked; /* then its length is left to chance */
        walks += walked;
        guided += fails && !walked && check.explorer->tried_sets && check.stats.states < 200;
        if (fails && (check.sets || !is_confirmed()))
            fail_msg("seed %d: no counterexample", seed);

        check_seed(seed, config, false);
        assert_false(check.sets || check.symmetric);
        if (fails && check.broken != broken && broken != PROPERTY_L1) { /* it breaks two */
            config.properties = UINT32_C(1) << broken;
            check_seed(seed, config, false);
        }
        if (walked && check.broken == PROPERTY_N1)
            continue; /* nearer, and always judged */
        if (!text_equal(reduced, verdict()) || (!walked && steps > check.steps + 2)) {
            fail_msg("seed %d: %s in %u steps, but without reductions %s in %u", seed, reduced,
                     steps, verdict(), check.steps);
        }
    }
    assert_true(found[PROPERTY_S1] > 0 && found[PROPERTY_S3] > 0 && found[PROPERTY_S6] > 0);
    assert_true(found[PROPERTY_L1] > 0 && found[PROPERTY_N1] > 0);
    assert_true(proved >= seeds / 5 && guided > 0 && walks > 0 &&
                found[PROPERTY_COUNT] < seeds * 3 / 5);
}

/* ---- states ---- */

enum { KEPT_MAX = 200000 };
static struct kept {
    uint64_t key;       /* of the local states, crashes left and judges' memory */
    uint16_t state[60]; /* with message sets */
} kept[KEPT_MAX];
static size_t kept_count, uncovered;
/* [with sets][node][term]: a bit for each node that it follows then; its own if it leads */
static uint16_t decisions[2][3][3];

static uint64_t key_of(const struct explorer *explorer, const uint16_t *state) {
    uint16_t copy[STATE_LENGTH_MAX];
    memcpy(copy, state, (size_t)explorer->links * sizeof *copy);
    copy[explorer->budget] &= BOUND_MAX;
    for (int node = 0; node < explorer->nodes; node++) {
        const struct reported *is = &explorer->cache.local[state[node]].reported;
        if (is->leader != NODE_NONE)
            decisions[check.sets][node][is->term] |= 1u << is->leader;
    }
    return search_fingerprint(copy, (size_t)explorer->links * sizeof *copy);
}

static int compare_kept(const void *a, const void *b) {
    const struct kept *one = a, *other = b;
    return (one->key > other->key) - (one->key < other->key);
}

/* With all its renamings, if the search has made one state of them. */
static bool keep(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth) {
    const struct scope *scope = context;
    struct explorer *explorer = scope->explorer;
    for (int p = 0; p < (!scope->symmetric ? 1 : explorer->nodes == 2 ? 2 : 6); p++) {
        assert_true(kept_count < KEPT_MAX && explorer->length <= (int)COUNT_OF(kept->state));
        struct kept *one = &kept[kept_count++];
        memcpy(one->state, bytes, (size_t)explorer->length * sizeof *one->state);
        if (p > 0)
            model_symmetry_apply(explorer, p, (const uint16_t *)bytes, one->state);
        one->key = key_of(explorer, one->state);
    }
    return true;
}

static bool has_messages(const struct explorer *explorer, const uint16_t *sets,
                         const uint16_t *state) {
    for (int at = explorer->links; at < explorer->length; at++) {
        uint16_t set = sets[at - (at - explorer->links) % explorer->channel];
        while (set != 0 && explorer->cache.set[set].highest != state[at])
            set = explorer->cache.set[set].rest;
        if (state[at] != 0 && set == 0)
            return false;
    }
    return true;
}

static bool find_cover(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth) {
    const struct explorer *explorer = ((const struct scope *)context)->explorer;
    const uint16_t *state = (const uint16_t *)bytes;
    const struct kept wanted = { .key = key_of(explorer, state) };
    const struct kept *at = bsearch(&wanted, kept, kept_count, sizeof *kept, compare_kept);
    while (at != NULL && at > kept && at[-1].key == wanted.key)
        at--;
    for (; at != NULL && at < kept + kept_count && at->key == wanted.key; at++) {
        if (has_messages(explorer, at->state, state))
            return true;
    }
    uncovered++;
    return true;
}

static void visit_all(bool sets, bool symmetric) {
    struct explorer *explorer = check.explorer;
    check.sets = false;
    assert_true(model_start(explorer, explorer->path));
    if (symmetric)
        model_symmetry_open(explorer);
    symmetric =
        symmetric && model_symmetry_holds(explorer); /* L1 has asked about higher terms since */
    if (sets)
        model_start_sets(explorer);
    struct scope scope = { explorer, explorer->path->state, symmetric, .sets = sets,
                           .terms = check.config.highest_term };
    struct model model = model_for_search(&scope);
    struct search_stats stats;
    model.visit = sets ? keep : find_cover;
    search_close(search_run(&model, &limits, &stats));
    free(explorer->symmetry);
    explorer->symmetry = NULL;
    assert_true(stats.violation == 0 && stats.limit == LIMIT_NONE);
    assert_int_equal(explorer->cache.err, ERR_NONE);
}

TEST(message_sets_cover_every_state_of_a_small_ring_and_have_the_same_decisions) {
    for (int seed = 0; seed < unless_all(10, 40); seed++) {
        check_seed(seed, ring_for(seed), true);
        if (!check.sets)
            continue;
        kept_count = uncovered = 0;
        memset(decisions, 0, sizeof decisions);
        visit_all(true, check.symmetric);
        qsort(kept, kept_count, sizeof *kept, compare_kept);
        visit_all(false, false);
        if (uncovered > 0)
            fail_msg("seed %d: %zu states are not covered", seed, uncovered);
        assert_memory_equal(decisions[0], decisions[1], sizeof decisions[0]);
    }
}

/* ---- programs for which message sets are too much ---- */

/* A leads, and sends "hello" with its `init`.  B answers each line that it gets with `answer`. */
static void check_shell(const char *answer) {
    static char script[1500];
    snprintf(
        script, sizeof script,
        "%swhile read -r line; do n=${line#*'\"memory\":'}; n=${n%%%%[!0-9]*}; role=follower\n"
        "has '\"dest\":\"A\"' && role=leader\n"
        "if has init; then n=0; [ $role = leader ] && send B hello\n"
        "elif [ $role = follower ]; then %s; fi\n"
        "send ringleader state '\"term\":1,\"role\":\"'$role'\",\"memory\":'${n:=$m}; m=$n; done",
        SHELL, answer);
    struct explore_config config = {
        .elect.nodes = 2, .highest_term = 1, .channel = 2, .first_pass = 1
    };
    config.properties = UINT32_MAX;
    config.bound[BOUND_DUPLICATES] = 1;
    check_program(script, config);
}

TEST(what_goes_wrong_only_beyond_the_bounds_is_no_violation) {
    check_shell("n=$((${n:-$m} + 1)); [ $n -le 1 ] || exit 1");
    EXPECT_TEXT(verdict(), "N1");
    check_shell("n=$((${n:-$m} + 1)); [ $n -le 2 ] || exit 1");
    EXPECT_TEXT(verdict(), "holds");
    assert_true(!check.sets && check.method.sets_fail);
    check_shell("n=$((${n:-$m} + 1)); [ $n -le 2 ] || role=leader; [ $n -le 3 ] || n=3");
    EXPECT_TEXT(verdict(), "holds");
    assert_true(!check.sets && check.explorer->tried_sets);
    check_shell("n=1");
    assert_true(check.sets);
}
