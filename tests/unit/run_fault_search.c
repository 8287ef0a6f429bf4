/* The search behind the dashboard's "could this have gone wrong?". */
#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/quorum.h"
#include "election/rules.h"
#include "election/timers.h"
#include "run/engine.h"
#include "run/fault_search.h"
#include "run/history.h"
#include "run/session.h"
#include "sim/fault_plan.h"
#include "threads/cluster.h"
#include "trace/event.h"
#include "trace/header.h"

#include "unit/test.h"

static struct fault_search ways;
static struct session session;
static struct history past;
static struct fault_plan plan;

AFTER_EACH_TEST {
    (void)session_close(&ways.session);
    (void)session_close(&session);
    history_close(&past);
}

/* A ring as the dashboard has it, with the faults that a sweep draws for the seed. */
static void draw(uint8_t nodes, enum quorum_policy policy, uint64_t seed) {
    const struct plan_options options = {
        .nodes_min = nodes,
        .nodes_max = nodes,
        .policy = policy,
        .timers = { .hop_us = 40 * US_PER_MS, .drift_ppm = DRIFT_PPM_DEFAULT },
    };
    plan_draw(&plan, &options, seed);
}

static void draw_calm(uint8_t nodes, enum quorum_policy policy) {
    draw(nodes, policy, 1);
    plan.count = 0;
    for (uint8_t i = 0; i < nodes; i++)
        plan.ring[i] = i;
    elect_ring(&plan.config, plan.ring, nodes);
}

static void run_until(int64_t t_us) {
    struct event event;
    session.until_us = t_us;
    while (session_next(&session, false, &event) == ENGINE_EVENT)
        history_add(&past, &event);
}

/* Plays the plan up to t_us, and searches from there.  Returns the way, or "". */
static const char *ask(int64_t t_us, uint64_t work) {
    static char way[1000];
    const struct trace_header header = plan_header(&plan, "");
    struct text text = text_in(way, sizeof way);
    (void)session_close(&ways.session);
    (void)session_close(&session);
    history_close(&past);
    assert_int_equal(
        session_open(&session, &(struct session_options){ .header = &header, .interactive = true }),
        ERR_NONE);
    assert_true(history_open(&past, &header));
    for (int i = 0; i < plan.count && plan.fault[i].at_us <= t_us; i++) {
        run_until(plan.fault[i].at_us);
        engine_submit(&session.engine, &plan.fault[i].command, 1);
    }
    run_until(t_us);

    memset(&ways, 0, sizeof ways);
    ways.parent = &session;
    ways.past = &past;
    ways.count = past.count;
    ways.t_us = t_us;
    while (ways.stage == FAULT_SEARCH_SHRINKING ||
           (ways.stage == FAULT_SEARCH_SEARCHING && ways.work < work))
        fault_search_try(&ways);
    assert_int_not_equal(ways.stage, FAULT_SEARCH_FAILED);
    if (ways.stage == FAULT_SEARCH_FOUND)
        fault_search_describe(&ways, &text);
    return way;
}

/* Gives the run itself the commands of the way, except one.  Does a property break? */
static bool breaks_without(int left_out) {
    static struct session branch;
    struct event event;
    assert_true(session_fork(&branch, &session, &past, past.count, ways.t_us));
    for (int i = 0; i <= ways.best.count; i++) {
        const struct fault *fault = &ways.best.fault[i];
        const bool last = i == ways.best.count;
        engine_jump(&branch.engine, last ? ways.broken_us : ways.t_us + fault->at_us + i + 1);
        while (session_next(&branch, false, &event) == ENGINE_EVENT)
            continue;
        if (!last && i != left_out)
            engine_submit(&branch.engine, &fault->command, 1);
    }
    (void)session_close(&branch);
    return branch.monitor.verdict.violations > 0;
}

TEST(the_unbroken_election_is_not_accused_amid_faults) {
    const uint64_t seeds = (uint64_t)unless_all(4, 36);
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        draw((uint8_t)(2 + seed / 2 % 9), seed % 2 == 0 ? QUORUM_ACTIVE : QUORUM_MAJORITY, seed);
        EXPECT_TEXT(ask(plan.calm_us / 7 * (int64_t)(seed % 7), 1000000), "");
        assert_true(ways.tried > 100);
    }
}

TEST(without_a_quorum_one_fault_is_enough_in_any_ring) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        draw_calm(nodes, QUORUM_NONE);
        EXPECT_TEXT(ask(3 * US_PER_S, 100000), "isolate A, wait [...]");
        assert_int_equal(ways.best.count, 1);
    }
}

TEST(a_way_breaks_the_run_itself_and_needs_each_of_its_commands) {
    static const enum rule rules[] = { RULE_STABLE_STORAGE, RULE_ABSTAIN,  RULE_VOTE_ONCE,
                                       RULE_GRANTED_TERM,   RULE_HOLD_OFF, RULE_DIRECTLY };
    uint64_t drawn = 0;
    for (size_t i = 0; i < COUNT_OF(rules); i++) {
        draw_calm(3, QUORUM_ACTIVE);
        plan.config.broken = rule_break(plan.config.broken, rules[i]);
        assert_string_not_equal(ask(US_PER_S, 2000000), "");
        assert_true(breaks_without(-1));
        for (int k = 0; k < ways.best.count; k++)
            assert_false(breaks_without(k));
        drawn += ways.drawn;
    }
    assert_true(drawn > 0); /* some were random, and long at first */
}

/* Of three nodes: 9 faults of a node, 6 cuts and the resignation.  Nothing needs a repair. */
TEST(one_step_is_covered_when_each_was_tried) {
    draw_calm(3, QUORUM_MAJORITY);
    (void)ask(US_PER_S, 1);
    while (ways.covered == 0)
        fault_search_try(&ways);
    assert_int_equal(ways.tried, 1 + 9 + 6 + 1);
}

TEST(a_way_that_is_too_long_to_play_covers_nothing) {
    draw_calm(2, QUORUM_MAJORITY);
    plan.config.timers.lease_us = 20000 * US_PER_S;
    plan.config.timers.promise_us = 21000 * US_PER_S;
    (void)ask(US_PER_S, 1);
    assert_true(ways.gaps && ways.work < 1100000);
}
