/* slow: it starts thousands of programs. */
/* Tests that the reductions of `test --only model -- PROGRAM` change no verdict and lose no state.
 * The programs are the random broken elections of tests/data/nodes/random-bugs.c. */
#include "harness/program_model/model.h"
#include "harness/program_model/program_check.h"
#include "harness/program_model/program_replay.h"
#include "harness/program_model/symmetry.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/program/reported_state.h"

#include "unit/program_fixture.h"

static struct program_check check;
static const struct search_limits limits = { .jobs = 1,
                                             .states_max = 4000000,
                                             .memory_max_bytes = SIZE_MAX / 4 };

AFTER_EACH_TEST {
    program_check_close(&check);
    close_launcher();
}

/* Small enough to search without reductions.  Seeds with pre-vote are 1, 5, 9 and so on. */
static struct explore_config ring_for(int seed) {
    static const struct explore_config rings[] = {
        { .cluster.node_count = 3,
          .highest_term = 2,
          .queue_capacity = 1,
          .bound = { [BOUND_KILLS] = 1 } },
        { .cluster.node_count = 2,
          .highest_term = 2,
          .queue_capacity = 2,
          .bound = { [BOUND_KILLS] = 1 } },
        { .cluster.node_count = 3,
          .highest_term = 2,
          .queue_capacity = 2,
          .bound = { [BOUND_DUPLICATES] = 1 } },
        { .cluster.node_count = 3,
          .highest_term = 1,
          .queue_capacity = 2,
          .bound = { [BOUND_KILLS] = 1, [BOUND_LOSSES] = 1, [BOUND_DUPLICATES] = 1 } },
    };
    struct explore_config config = rings[seed % 4];
    config.properties = UINT32_MAX;
    return config;
}

static void check_program(const char *command, struct explore_config config) {
    program_check_close(&check);
    check = (struct program_check){ .header =
                                        header_of_programs(config.cluster.node_count, US_PER_MS, 0),
                                    .config = config };
    check.header.engine = ENGINE_CHECK;
    if (program_check_run(&check, command, the_launcher(), &limits, &info) != ERR_NONE)
        fail_msg("%s: %s", command, info.text);
    assert_false(check.has_memory_gap);
}

static void check_seed(int seed, struct explore_config config, bool reduce) {
    static char command[300];
    const char *node = text_temp("%s/mistaken", the_launcher()->dir);
    if (access(node, X_OK) != 0)
        assert_int_equal(system(text_temp("cc -o %s tests/data/nodes/random-bugs.c", node)), 0);
    snprintf(command, sizeof command, "exec %s %d", node, seed);
    config.uses_symmetry = reduce;
    config.first_pass_states = reduce ? 200 : 0;
    check_program(command, config);
}

/* ---- verdicts ---- */

/* Returns true if the trace checkers also detect the violation. */
static bool is_confirmed(void) {
    static struct monitor monitor;
    monitor_init(&monitor, &check.header, NULL);
    monitor.checked_properties = UINT32_C(1) << check.violated_property;
    program_replay(&check, &monitor.sink);
    const int64_t open_us = monitor_pending_until_us(&monitor, monitor.state.now_us);
    if (open_us != TIME_DISTANT_PAST)
        monitor_check_deadlines(&monitor, open_us + 1);
    return monitor.verdict.violations > 0;
}

static const char *verdict(void) {
    if (check.violated_property != PROPERTY_COUNT)
        return property_code(check.violated_property);
    assert_int_equal(check.stats.limit_reached, LIMIT_NONE);
    if (!check.has_seen_leader)
        return "nobody leads";
    return check.unchecked.reason[PROPERTY_RECOVERY] == UNCHECKED_NONE ? "holds" : "safe";
}

TEST(a_hundred_random_broken_elections_get_the_same_verdict_without_reductions) {
    int found[PROPERTY_COUNT + 1] = {}, proved = 0, guided = 0, walks = 0;
    const int seeds = case_count(23, 102);
    for (int seed = 0; seed < seeds; seed++) {
        struct explore_config config = ring_for(seed);
        check_seed(seed, config, true);
        const char *reduced = verdict();
        const enum property broken = check.violated_property;
        const uint32_t steps = check.step_count;
        const bool fails = broken != PROPERTY_COUNT;
        found[broken]++;
        proved += check.uses_sets;
        const bool walked = check.is_from_simulation; /* a random walk has an arbitrary length */
        walks += walked;
        guided += fails && !walked && check.explorer->has_tried_sets && check.stats.states < 200;
        if (fails && (check.uses_sets || !is_confirmed()))
            fail_msg("seed %d: no counterexample", seed);

        check_seed(seed, config, false);
        assert_false(check.uses_sets || check.used_symmetry);
        /* Two properties are violated. */
        if (fails && check.violated_property != broken && broken != PROPERTY_RECOVERY) {
            config.properties = UINT32_C(1) << broken;
            check_seed(seed, config, false);
        }
        if (walked && check.violated_property == PROPERTY_NODE_PROTOCOL)
            continue; /* found earlier, and always checked */
        if (!text_equal(reduced, verdict()) || (!walked && steps > check.step_count + 2)) {
            fail_msg("seed %d: %s in %u steps, but without reductions %s in %u", seed, reduced,
                     steps, verdict(), check.step_count);
        }
    }
    assert_true(found[PROPERTY_ELECTION_SAFETY] > 0 && found[PROPERTY_VOTE_AND_TERM] > 0 &&
                found[PROPERTY_KNOWN_LEADER] > 0);
    assert_true(found[PROPERTY_RECOVERY] > 0 && found[PROPERTY_NODE_PROTOCOL] > 0);
    assert_true(proved >= seeds / 5 && guided > 0 && walks > 0 &&
                found[PROPERTY_COUNT] < seeds * 3 / 5);
}

/* ---- states ---- */

enum { SAVED_MAX = 200000 };
static struct saved_state {
    uint64_t key;       /* hash of local states, remaining crashes and checker state */
    uint16_t state[60]; /* with message sets */
} saved_state[SAVED_MAX];
static size_t saved_count, uncovered;
/* Indexed by [with sets][node][term].  A bitmask of the nodes that the node follows in that term,
 * with its own bit if it leads. */
static uint16_t decisions[2][3][3];

static uint64_t key_of(const struct explorer *explorer, const uint16_t *state) {
    uint16_t copy[STATE_LENGTH_MAX];
    memcpy(copy, state, (size_t)explorer->links_offset * sizeof *copy);
    copy[explorer->budget_offset] &= BOUND_MAX;
    for (int node = 0; node < explorer->nodes; node++) {
        const struct reported_state *is = &explorer->cache.local[state[node]].reported;
        if (is->leader != NODE_NONE)
            decisions[check.uses_sets][node][is->term] |= 1u << is->leader;
    }
    return search_fingerprint(copy, (size_t)explorer->links_offset * sizeof *copy);
}

static int compare_saved(const void *a, const void *b) {
    const struct saved_state *one = a, *other = b;
    return (one->key > other->key) - (one->key < other->key);
}

/* Saves the state, and all its renamings if symmetry reduction merged them. */
static void save_state(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth) {
    const struct move_scope *scope = context;
    struct explorer *explorer = scope->explorer;
    for (int p = 0; p < (!scope->uses_symmetry ? 1 : explorer->nodes == 2 ? 2 : 6); p++) {
        assert_true(saved_count < SAVED_MAX &&
                    explorer->state_length <= (int)COUNT_OF(saved_state->state));
        struct saved_state *one = &saved_state[saved_count++];
        memcpy(one->state, bytes, (size_t)explorer->state_length * sizeof *one->state);
        if (p > 0)
            symmetry_apply(explorer, p, (const uint16_t *)bytes, one->state);
        one->key = key_of(explorer, one->state);
    }
}

static bool has_messages(const struct explorer *explorer, const uint16_t *sets,
                         const uint16_t *state) {
    for (int at = explorer->links_offset; at < explorer->state_length; at++) {
        uint16_t set = sets[at - (at - explorer->links_offset) % explorer->link_capacity];
        while (set != 0 && explorer->cache.set[set].max_value != state[at])
            set = explorer->cache.set[set].rest;
        if (state[at] != 0 && set == 0)
            return false;
    }
    return true;
}

static void find_cover(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth) {
    const struct explorer *explorer = ((const struct move_scope *)context)->explorer;
    const uint16_t *state = (const uint16_t *)bytes;
    const struct saved_state expected = { .key = key_of(explorer, state) };
    const struct saved_state *at =
        bsearch(&expected, saved_state, saved_count, sizeof *saved_state, compare_saved);
    while (at != NULL && at > saved_state && at[-1].key == expected.key)
        at--;
    for (; at != NULL && at < saved_state + saved_count && at->key == expected.key; at++) {
        if (has_messages(explorer, at->state, state))
            return;
    }
    uncovered++;
}

static void visit_all(bool sets, bool symmetric) {
    struct explorer *explorer = check.explorer;
    check.uses_sets = false;
    assert_true(model_init(explorer, explorer->path));
    if (symmetric)
        symmetry_open(explorer);
    symmetric =
        /* The recovery check has since explored higher terms. */
        symmetric && symmetry_verify(explorer);
    if (sets)
        model_switch_to_sets(explorer);
    struct move_scope scope = { explorer, explorer->path->state, symmetric, .uses_sets = sets,
                                .max_term = check.config.highest_term };
    struct model model = model_for_search(&scope);
    struct search_stats stats;
    model.visit = sets ? save_state : find_cover;
    search_close(search_run(&model, &limits, &stats));
    free(explorer->symmetry);
    explorer->symmetry = NULL;
    assert_true(stats.violation_rank == 0 && stats.limit_reached == LIMIT_NONE);
    assert_int_equal(explorer->cache.err, ERR_NONE);
}

TEST(message_sets_cover_every_state_of_a_small_ring_and_have_the_same_decisions) {
    for (int seed = 0; seed < case_count(10, 40); seed++) {
        check_seed(seed, ring_for(seed), true);
        if (!check.uses_sets)
            continue;
        saved_count = uncovered = 0;
        memset(decisions, 0, sizeof decisions);
        visit_all(true, check.used_symmetry);
        qsort(saved_state, saved_count, sizeof *saved_state, compare_saved);
        visit_all(false, false);
        if (uncovered > 0)
            fail_msg("seed %d: %zu states are not covered", seed, uncovered);
        assert_memory_equal(decisions[0], decisions[1], sizeof decisions[0]);
    }
}

/* ---- programs that message sets over-approximate ---- */

/* A leads, and sends "hello" on `init`.  B replies to every line with `response`. */
static void check_shell(const char *response) {
    static char script[1500];
    snprintf(
        script, sizeof script,
        "%swhile read -r line; do n=${line#*'\"memory\":'}; n=${n%%%%[!0-9]*}; role=follower\n"
        "has '\"dest\":\"A\"' && role=leader\n"
        "if has init; then n=0; [ $role = leader ] && send B hello\n"
        "elif [ $role = follower ]; then %s; fi\n"
        "send ringleader state '\"term\":1,\"role\":\"'$role'\",\"memory\":'${n:=$m}; m=$n; done",
        SHELL, response);
    struct explore_config config = {
        .cluster.node_count = 2, .highest_term = 1, .queue_capacity = 2, .first_pass_states = 1
    };
    config.properties = UINT32_MAX;
    config.bound[BOUND_DUPLICATES] = 1;
    check_program(script, config);
}

TEST(a_failure_only_beyond_the_bounds_is_not_a_violation) {
    check_shell("n=$((${n:-$m} + 1)); [ $n -le 1 ] || exit 1");
    EXPECT_TEXT(verdict(), "N1");
    check_shell("n=$((${n:-$m} + 1)); [ $n -le 2 ] || exit 1");
    EXPECT_TEXT(verdict(), "holds");
    assert_true(!check.uses_sets && check.method.sets_failed);
    check_shell("n=$((${n:-$m} + 1)); [ $n -le 2 ] || role=leader; [ $n -le 3 ] || n=3");
    EXPECT_TEXT(verdict(), "holds");
    assert_true(!check.uses_sets && check.explorer->has_tried_sets);
    check_shell("n=1");
    assert_true(check.uses_sets);
}
