/* no sanitizer: millions of states. */
/* Tests the search of the built-in election: exact state counts on tiny rings, equal verdicts
 * without reductions, and the recovery property.  tests/oracles/model_checker checks larger rings
 * and their counterexamples. */
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/pack.h"
#include "harness/model_checker/reduce.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "harness/model_checker/state_checker.h"
#include "harness/model_checker/walks.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"
#include "core/trace/property.h"

#include "unit/model_checker_fixture.h"

static struct explore_result result, other;
static struct search_limits limits;

static void default_limits(void) {
    limits =
        (struct search_limits){ .jobs = 1, .states_max = 3000000, .memory_max_bytes = 1u << 30 };
}

static void run(struct setup setup, struct explore_result *out) {
    const struct explore_config config = config_for(setup);
    explore_run(&config, &limits, out);
}

/* A different count means that the protocol, the model or a reduction has changed.  Find the cause
 * before updating the number. */
TEST(tiny_rings_have_exactly_these_states) {
    default_limits();
    static const struct {
        struct setup setup;
        unsigned states, transitions, depth;
    } rows[] = {
        { RING(2, MAJORITY, ""), 11, 14, 8 },
        { RING(2, MAJORITY, "", .full = true), 24, 30, 14 },
        { RING(2, MAJORITY, "1 kill"), 362, 517, 24 },
        { RING(2, ACTIVE, "1 kill"), 743, 966, 33 },
        { RING(2, NONE, "1 kill"), 315, 466, 30 },
        { RING(3, MAJORITY, "1 kill"), 848, 1331, 37 },
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        run(rows[i].setup, &result);
        assert_false(result.is_violated);
        assert_int_equal(result.stats.states, rows[i].states);
        assert_int_equal(result.stats.transitions, rows[i].transitions);
        assert_int_equal(result.stats.depth, rows[i].depth);
    }
}

TEST(three_threads_check_liveness_like_one) {
    default_limits();
    const struct setup setup =
        RING(2, MAJORITY, "1 kill, 1 loss, 1 duplicate, 1 late", .liveness = true);
    run(setup, &result);
    limits.jobs = 3;
    run(setup, &other);
    assert_int_equal(result.stats.states, other.stats.states);
    assert_int_equal(result.liveness.undecided_states, other.liveness.undecided_states);
    assert_int_equal(result.liveness.longest_recovery_ticks, other.liveness.longest_recovery_ticks);
}

TEST(reductions_change_no_verdict) {
    default_limits();
    static const struct setup setups[] = {
        RING(2, MAJORITY, "1 kill, 1 loss, 1 late"),
        RING(2, MAJORITY, "2 kills, 1 loss, 1 late", .slow = true),
        RING(2, ACTIVE, "2 kills, 1 loss"),
        RING(2, MAJORITY, "1 pause, 1 duplicate, 1 partition"),
        RING(2, MAJORITY, "1 kill, 1 pause, 1 duplicate, 1 partition", .slow = true),
        RING(3, MAJORITY, "1 kill"),
        RING(3, ACTIVE, "1 kill"),
        RING(3, MAJORITY, "1 loss"),
        RING(2, MAJORITY, "1 kill, 1 loss", .hop = 1),
        RING(3, MAJORITY, "1 kill", .broken = { "vote-timeout" }),
        RING(3, MAJORITY, "1 kill, 1 loss", .broken = { "vote-once" }),
        RING(3, MAJORITY, "1 loss", .broken = { "vote-once" }),
        RING(3, MAJORITY, "1 kill, 1 loss", .broken = { "term-order" }),
        RING(2, MAJORITY, "1 partition", .broken = { "reply-quorum" }),
        RING(2, MAJORITY, "2 kills", .broken = { "wait-after-revive" }),
        RING(3, MAJORITY, "1 kill", .broken = { "hop-skip", "direct-messages" }),
        RING(3, MAJORITY, "1 partition", .broken = { "higher-term" }),
        RING(3, MAJORITY, "1 partition", .broken = { "candidate-timeout" }),
        RING(3, MAJORITY, "1 cut", .broken = { "direct-messages" }),
        RING(3, MAJORITY, "1 cut", .broken = { "leader-stickiness" }),
        RING(3, MAJORITY, "1 kill", .broken = { "higher-term-when-free" }),
        RING(3, MAJORITY, "1 resign", .broken = { "resigned-goes-last" }),
    };
    for (size_t i = 0; i < COUNT_OF(setups); i++) {
        struct setup setup = setups[i];
        if (setup.slow && !runs_all_cases())
            continue;
        setup.liveness = true;
        run(setup, &result);
        setup.full = true;
        run(setup, &other);
        assert_int_equal(other.stats.limit_reached, LIMIT_NONE);
        assert_int_equal(result.is_violated, other.is_violated);
        assert_int_equal(result.path.violation.property, other.path.violation.property);
        assert_true(result.path.length <= other.path.length);
        if (setup.broken[0] != NULL)
            continue;
        assert_false(result.is_violated);
        assert_int_equal(result.liveness.longest_recovery_ticks,
                         other.liveness.longest_recovery_ticks);
        assert_true(result.stats.states < other.stats.states);
    }
}

/* Uses up to three faults and two broken rules, and checks one property. */
TEST(reductions_change_no_verdict_on_random_rings) {
    default_limits();
    static const enum property checked[] = { PROPERTY_ELECTION_SAFETY,
                                             PROPERTY_SINGLE_LEADER,
                                             PROPERTY_VOTE_AND_TERM,
                                             PROPERTY_QUORUM_CERTIFICATE,
                                             PROPERTY_LEASE_WITHIN_VOTES,
                                             PROPERTY_KNOWN_LEADER,
                                             PROPERTY_FENCING,
                                             PROPERTY_RECOVERY };
    int found = 0;
    limits.states_max = 20000;
    for (int seed = 1; seed <= (runs_all_cases() ? 100 : 25); seed++) {
        struct rng chance;
        rng_init(&chance, (uint64_t)seed);
        struct setup setup = { .nodes = (uint8_t)(2 + rng_below(&chance, 2)) };
        setup.policy = (enum quorum_policy)rng_below(&chance, QUORUM_NONE + 1);
        setup.hop = rng_below(&chance, 4) == 0;
        setup.drift =
            setup.hop == 0 && rng_below(&chance, 4) == 0; /* with both, the timers get too long */
        for (uint32_t faults = 1 + rng_below(&chance, 3); faults > 0; faults--) {
            setup.bound[rng_below(&chance, BOUND_COUNT)]++;
        }
        if (rng_below(&chance, 4) > 0)
            setup.broken[0] = rule_table[rng_below(&chance, RULE_COUNT)].name;
        if (rng_below(&chance, 4) == 0)
            setup.broken[1] = rule_table[rng_below(&chance, RULE_COUNT)].name;
        const enum property property = checked[rng_below(&chance, COUNT_OF(checked))];
        struct explore_config config = config_for(setup);
        config.checks_liveness = property == PROPERTY_RECOVERY;
        config.properties = 1u << property;

        explore_run(&config, &limits, &result);
        config.reductions &= 1 << REDUCE_TERMS;
        explore_run(&config, &limits, &other);
        if (other.stats.limit_reached != LIMIT_NONE)
            continue;
        if (result.is_violated != other.is_violated)
            fail_msg("seed %d", seed);
        found += other.is_violated;
    }
    assert_true(found > 0);
}

TEST(a_livelock_returns_to_its_first_state) {
    default_limits();
    static struct explore_state ring;
    static struct move_log log;
    uint8_t first[PACK_BYTES_MAX], last[PACK_BYTES_MAX];
    const struct explore_path *path = &result.path;
    run((struct setup)RING(3, MAJORITY, "1 partition", .liveness = true,
                           .broken = { "higher-term" }),
        &result);
    assert_uint_in_range(path->loop_start, 0, path->length - 1);

    explore_initial_state(&ring, &path->config, path->initial_index, &log);
    for (int i = 0; i < path->length; i++) {
        struct move moves[MOVES_MAX];
        struct safety_checker checker;
        struct violation violation;
        if (i == path->loop_start)
            (void)pack_state(&ring, first);
        (void)explore_enabled_moves(&ring, moves);
        assert_true(i < path->loop_start || moves[path->move_indexes[i]].kind < MOVE_FIRST_FAULT);
        state_checker_restore(&checker, &ring);
        explore_apply(&ring, moves[path->move_indexes[i]], &log);
        assert_false(state_checker_check_move(&checker, &ring, &log, &violation));
        reduce_normalize(&ring);
    }
    assert_memory_equal(first, last, pack_state(&ring, last));
}

TEST(liveness_is_not_checked_beyond_the_memory_limit) {
    default_limits();
    const struct setup setup = RING(3, MAJORITY, "1 kill, 1 partition", .liveness = true);
    run(setup, &result);
    assert_true(result.liveness.is_checked);
    limits.memory_max_bytes = result.stats.peak_memory_bytes - 1;
    run(setup, &other);
    assert_int_equal(other.stats.limit_reached, LIMIT_MEMORY);
    assert_false(other.liveness.is_checked);
    assert_true(other.stats.peak_memory_bytes <= limits.memory_max_bytes);
}

/* Replays the path of a walk with the search's own steps, on packed states. */
static uint32_t violation_at_the_end(struct explore_path *path) {
    static struct successor next[MOVES_MAX];
    static uint8_t space[MOVES_MAX * PACK_BYTES_MAX], state[PACK_BYTES_MAX];
    const struct model model = election_model(&path->config);
    struct successors out = { .items = next, .states = space };
    model.initial_state(model.context, path->initial_index, &out);
    for (int i = 0, move = 0; i < path->length; move = path->move_indexes[i++]) {
        const uint8_t *at = space;
        assert_true((size_t)move < out.count);
        for (int k = 0; k < move; k++)
            at += next[k].bytes;
        memcpy(state, at, next[move].bytes);
        out = (struct successors){ .items = next, .states = space };
        (void)model.expand(model.context, state, next[move].bytes, true, &out);
        if (out.violation_rank != 0)
            break;
    }
    return out.violation_rank;
}

TEST(walks_find_deep_violations_with_any_number_of_threads) {
    default_limits();
    const struct setup setup =
        RING(5, MAJORITY, "2 kills, 2 losses, 1 partition, 1 pause", .broken = { "vote-once" });
    limits.states_max = 30000;
    run(setup, &result);
    assert_true(result.is_violated && result.path.is_from_simulation);
    assert_true(result.path.length > (int)result.stats.depth);
    assert_int_equal(violation_at_the_end(&result.path), 1);
    limits.jobs = 2;
    run(setup, &other);
    assert_true(other.is_violated && other.path.is_from_simulation);
}

/* Runs as many random walks as accompany a search with this number of transitions. */
static bool walks_find(struct setup setup, uint64_t transitions) {
    struct walks walks = { .result = &other };
    other = (struct explore_result){ .path.config = config_for(setup) };
    rng_init(&walks.rng, 0);
    return walks_simulate(&walks, &(struct search_stats){ .transitions = transitions });
}

TEST(walks_check_recovery_like_the_search) {
    static const struct setup setups[] = {
        RING(3, MAJORITY, "1 partition, 1 kill"),
        RING(3, MAJORITY, "1 loss, 2 resigns"),
        RING(3, MAJORITY, "1 late, 1 resign"),
        RING(2, ACTIVE, "2 kills", .drift = true),
        RING(3, MAJORITY, "1 partition", .broken = { "higher-term" }),
        RING(3, MAJORITY, "1 resign", .broken = { "resigned-goes-last" }),
        RING(3, MAJORITY, "1 cut", .broken = { "direct-messages" }),
    };
    for (size_t i = 0; i < COUNT_OF(setups); i++) {
        struct setup setup = setups[i];
        setup.liveness = true;
        assert_int_equal(walks_find(setup, 4000000), setup.broken[0] != NULL);
        if (other.is_violated)
            assert_int_equal(other.path.violation.property, PROPERTY_RECOVERY);
    }
}

TEST(a_small_search_runs_without_walks) {
    const struct setup setup = RING(3, MAJORITY, "1 kill", .broken = { "vote-timeout" });
    assert_false(walks_find(setup, 500000));
    assert_true(walks_find(setup, 2000000));
}

TEST(the_number_of_start_states_does_not_overflow) {
    struct explore_config config =
        config_for((struct setup)RING(5, MAJORITY, "1 kill", .drift = true, .any = true));
    uint64_t fewer = 0;
    for (int units = 20; units < 250; units++) {
        config.cluster.timers.vote_timeout_us = units * config.unit_us;
        assert_true(explore_initial_state_count(&config) > fewer ||
                    explore_initial_state_count(&config) == UINT64_MAX);
        fewer = explore_initial_state_count(&config);
    }
    assert_true(fewer == UINT64_MAX);
}

TEST(with_a_link_cut_one_way_some_node_must_lead) {
    static struct explore_state ring;
    static struct move_log log;
    const struct explore_config config = config_for((struct setup)RING(3, MAJORITY, ""));
    explore_initial_state(&ring, &config, 0, &log);
    assert_int_equal(state_checker_agreement(&ring), AGREEMENT_MISSING);
    ring.blocked[0] = set_of(1);
    assert_int_equal(state_checker_agreement(&ring), LEADER_MISSING);
    ring.node[2].elect.role = ROLE_LEADER;
    ring.node[2].elect.lease_until_us = config.tick_us;
    assert_int_equal(state_checker_agreement(&ring), LEADER_PRESENT);
    ring.blocked[1] = set_of(2);
    assert_int_equal(state_checker_agreement(&ring), LEADER_PRESENT); /* A and C */
    ring.blocked[2] = set_of(0);
    assert_int_equal(state_checker_agreement(&ring), AGREEMENT_NOT_REQUIRED);
}
