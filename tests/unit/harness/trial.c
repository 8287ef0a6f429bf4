/* slow with a sanitizer: it simulates many runs. */
/* deep: more random cases. */
/* Tests random fault plans.  A plan stays within the guarantees of its policy, causes no violation,
 * reaches the important situations, and detects broken rules.  A failing plan can be shrunk. */
#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/sometimes.h"
#include "harness/random_faults/sometimes.h"
#include "harness/test_suite/trial.h"
#include "harness/test_suite/trial_shrink.h"
#include "core/trace/state_fold.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"

#include "unit/notation.h"

static struct trial trial;
static struct run_spec spec;
static struct run_result result;
static struct fault_plan plan, other;
static struct plan_options options;

static struct plan_options options_for(enum quorum_policy policy) {
    return (struct plan_options){ .nodes_min = NODES_MIN,
                                  .nodes_max = NODES_MAX,
                                  .policy = policy,
                                  .timers = { .drift_ppm = DRIFT_PPM_DEFAULT } };
}

static bool passes(struct event_sink *to) {
    trial_execute(&trial, &plan, &spec, to, &result);
    return !trial.has_failed;
}

static void generate_plan(enum quorum_policy policy, uint64_t seed) {
    options = options_for(policy);
    plan_generate(&plan, &options, seed);
}

/* Runs the seed, and stores its commands in `plan`. */
static void run_seed(enum quorum_policy policy, uint64_t seed) {
    generate_plan(policy, seed);
    assert_true(passes(NULL));
    plan_from_recording(&plan, &trial.recorded);
}

/* ---- plans ---- */

TEST(the_same_seed_generates_the_same_plan) {
    for (uint64_t seed = 0; seed < 50; seed++) {
        memset(&plan, 0x11, sizeof plan);
        generate_plan(QUORUM_ACTIVE, seed);
        memcpy(&other, &plan, sizeof plan);
        memset(&plan, 0x22, sizeof plan);
        generate_plan(QUORUM_ACTIVE, seed);
        assert_memory_equal(&plan, &other, sizeof plan);
    }
}

/* Checks that the command can be parsed for the plan's ring, which proves that its nodes exist. */
static void check_command(const struct command *command) {
    const int32_t rho = (int32_t)plan.config.timers.drift_ppm;
    struct text written = text_local(256), again = text_local(256);
    struct command read;
    command_print(command, &written);
    if (!command_parse(written.data, plan.config.node_count, &read))
        fail_msg("%s", written.data);
    command_print(&read, &again);
    assert_string_equal(written.data, again.data);
    assert_uint_in_range(command->drift_ppm + rho, 0, 2 * rho);
}

/* Checks that the commands are valid and in time order, and that they hide no running node from the
 * quorum `none`.  Returns a bitmask of their kinds. */
static uint32_t check_commands(const struct fault_plan *executed_plan) {
    const struct timers *timers = &executed_plan->config.timers;
    uint32_t kinds = 0;

    for (const struct planned_command *fault = executed_plan->commands;
         fault < executed_plan->commands + executed_plan->command_count; fault++) {
        const struct command *command = &fault->command;
        assert_uint_in_range(fault->at_us, fault > executed_plan->commands ? fault[-1].at_us : 0,
                             executed_plan->faults_end_us);
        check_command(command);
        kinds |= 1u << command->kind;
        if (executed_plan->config.policy != QUORUM_NONE)
            continue;

        assert_non_null(strstr("kill delay duplicate drift resign", command_keyword(command)));
        assert_true(2 * (command->delay_us + timers->hop_us) < timers->hop_timeout_us);
        assert_true(command->ppm <= PPM_PER_ONE / 10);
    }

    return kinds;
}

TEST(a_plan_without_one_node_has_a_ring_of_the_others_and_the_same_timers) {
    for (uint64_t seed = 0; seed < 20; seed++) {
        run_seed(QUORUM_ACTIVE, seed);
        const struct cluster_config before = plan.config;
        assert_int_equal(plan_remove_node(&plan, seed % before.node_count),
                         before.node_count > NODES_MIN);
        if (before.node_count == NODES_MIN)
            continue;
        assert_int_equal(plan.config.node_count, before.node_count - 1);
        assert_int_equal(plan.config.timers.vote_timeout_us, before.timers.vote_timeout_us);
        for (int i = 0; i < plan.command_count; i++)
            check_command(&plan.commands[i].command);
        struct node_set met = SET_EMPTY;
        uint8_t node = A;
        for (; !set_has(met, node); node = plan.config.next[node])
            met = set_with(met, node);
        assert_true(node == A && set_equal(met, set_all(plan.config.node_count)));
    }
}

static void without_b(const char *line, struct text *out) {
    plan_generate(&plan, &(struct plan_options){ .nodes_min = 4, .nodes_max = 4 }, 1);
    assert_false(plan_remove_node(&plan, B)); /* never below the requested minimum */
    plan.nodes_min = NODES_MIN;
    plan.command_count = 1;
    assert_true(command_parse(line, 4, &plan.commands[0].command) && plan_remove_node(&plan, B));
    if (plan.command_count > 0)
        command_print(&plan.commands[0].command, out);
}

TEST(removing_a_node_renames_the_later_nodes) {
    SCRIPT(without_b, "kill A C D          => kill A B C\n"
                      "kill B\n"
                      "partition A B | C D => partition A | B C\n"
                      "partition A C | B   => partition A B\n"
                      "cut A > D           => cut A > C\n"
                      "cut B D\n"
                      "delay 5ms           => delay 5ms\n"
                      "loss 10 D > C       => loss 10 C > B\n"
                      "drift D 0.01%         => drift C 0.01%\n");
}

/* ---- runs ---- */

static bool is_sanitized(void) {
    return getenv("SAN") != NULL && getenv("SAN")[0] != '\0';
}

static struct state last;

static void fold(struct event_sink *sink, const struct event *event) {
    state_apply_event(&last, event);
}

/* Sanitized builds run too few seeds to reach every situation. */
static void survives(enum quorum_policy policy) {
    const uint64_t seeds = is_sanitized() ? 100 : runs_all_cases() ? 2000 : 200;
    options = options_for(policy);
    uint64_t seen = 0, half_connected = 0;
    uint32_t kinds = 0;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        plan_generate(&plan, &options, seed);
        const struct trace_header header = plan_trace_header(&plan, "");
        state_init(&last, &header);
        if (!passes(&(struct event_sink){ fold }))
            fail_msg("seed %d: %s", (int)seed, trial.violation.detail);
        assert_int_equal(result.verdict.counts.violations, 0);
        seen |= trial.situations;
        kinds |= check_commands(&trial.recorded);

        const struct state *state = &last;
        half_connected += !cuts_are_clean(&state->cuts) && state_has_connected_quorum(state);
        assert_true(
            trial.recorded.has_permanent_faults ||
            (!cuts_any(&state->cuts) && set_count(state_running(state)) == plan.config.node_count));
    }

    if (policy != QUORUM_NONE) {
        assert_uint_in_range(half_connected, seeds / 8, seeds / 2);
        FOR_EACH (word, "kill", "pause", "partition", "isolate", "cut", "delay", "loss",
                  "duplicate", "reorder", "drift", "resign")
            assert_true(kinds >> (command_by_keyword(word) - command_info) & 1);
    }

    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT && !is_sanitized(); kind++) {
        if ((seen >> kind & 1) != 0 || !sometimes_applies(kind, policy))
            continue;
        fail_msg("never: %s", sometimes_table[kind].description);
    }
}

TEST(quorum_majority_survives_every_fault) {
    survives(QUORUM_MAJORITY);
}

TEST(quorum_active_survives_every_fault) {
    survives(QUORUM_ACTIVE);
}

TEST(quorum_none_survives_crashes_and_small_delays) {
    survives(QUORUM_NONE);
}

/* For each broken rule: the number of seeds needed to detect it, and the violated property.  Only
 * the model checker detects the rules without a number: racing terms have no lasting effect, and
 * candidates that do not yield rarely return together. */
static const struct finding {
    int within;
    const char *as;
    enum quorum_policy policy;
    uint8_t nodes; /* 0: any */
} findings[RULE_COUNT] = {
    [RULE_VOTE_ONCE] = { 20, "S1 S3", QUORUM_MAJORITY, 0 },
    [RULE_STABLE_STORAGE] = { 20, "S1 S3", QUORUM_MAJORITY, 0 },
    [RULE_VOTE_TIMEOUT] = { 5, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_OWN_VOTE_TIMEOUT] = { 20, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_WAIT_AFTER_REVIVE] = { 20, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_LEASE_FROM_SEND] = { 20, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_LEASE_WITHIN_VOTES] = { 5, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_TERM_ORDER] = { 20, "S3", QUORUM_MAJORITY, 0 },
    [RULE_REPLY_TERM] = { 100, "S1 S4", QUORUM_MAJORITY, 3 },
    [RULE_REPLY_QUORUM] = { 20, "S2 S4", QUORUM_MAJORITY, 0 },
    [RULE_MEMBERSHIP_DELAY] = { 50, "S1 S2 L3", QUORUM_ACTIVE, 4 },
    [RULE_LEADER_STICKINESS] = { 50, "L1 L3", QUORUM_MAJORITY, 0 },
    [RULE_GRANTED_TERM] = { 50, "S3", QUORUM_ACTIVE, 0 },
    [RULE_CANDIDATE_TIMEOUT] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_HIGHER_TERM] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_PRE_VOTE_QUORUM] = { 100, "L1", QUORUM_MAJORITY, 3 },
    [RULE_HOP_SKIP] = { 50, "L1 L3", QUORUM_ACTIVE, 3 },
    [RULE_DIRECT_MESSAGES] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_RELEASE_TERM] = { 200, "S5", QUORUM_MAJORITY, 0 },
    [RULE_RESIGNED_GOES_LAST] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_HIGHER_TERM_WHEN_FREE] = { .as = "" },
    [RULE_EXTINCTION] = { .as = "" },
    [RULE_GIVE_WAY] = { .as = "" },
    [RULE_RELEASE] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_TERM_AT_ONCE] = { .as = "" },
};

/* Stores the first failing plan in `plan`. */
static void find(enum rule rule) {
    const struct finding *row = &findings[rule];
    options = options_for(row->policy);
    if (row->nodes != 0)
        options.nodes_min = options.nodes_max = row->nodes;
    options.broken = rule_set_with(options.broken, rule);
    for (int seed = 1; seed <= row->within; seed++) {
        plan_generate(&plan, &options, (uint64_t)seed);
        if (!passes(NULL))
            return;
    }
    fail_msg("--break %s is not found in %d seeds", rule_table[rule].name, row->within);
}

static void check_scenario(void) {
    struct scenario *scenario = trial_to_scenario(&trial);
    run_execute(&(struct run_spec){ plan_trace_header(&plan, ""), .scenario = scenario }, NULL,
                &result);
    free(scenario);

    assert_int_equal(result.failures[0].event.seq, trial.violation.seq);
    assert_string_equal(result.failures[0].event.detail, trial.violation.detail);
}

TEST(broken_rules_are_found_and_their_scenarios_fail_alike) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        const struct finding *row = &findings[rule];
        assert_non_null(row->as);
        if (row->within == 0 || (row->within > 50 && is_sanitized()))
            continue;
        find(rule);
        const char *found = property_code(trial.violation.property);
        if (strstr(row->as, found) == NULL)
            fail_msg("%s: %s", rule_table[rule].name, found);
        check_scenario();
    }
}

static int count_repairs(void) {
    int count = 0;
    for (int i = 0; i < plan.command_count; i++)
        count += plan.commands[i].is_final_repair;
    return count;
}

/* Without the repair, no leader would be required. */
TEST(a_shrunk_plan_fails_in_the_same_way_and_keeps_the_repair_that_it_needs) {
    FOR_EACH (rule, "stable-storage", "reply-quorum", "candidate-timeout") {
        find(rule_by_name(rule));
        while (!trial.has_failed || plan_count_faults(&trial.recorded) < 8) {
            assert_true(plan.seed < 300);
            plan_generate(&plan, &options, plan.seed + 1);
            (void)passes(NULL);
        }

        const enum property property = trial.violation.property;
        const int faults = plan_count_faults(&trial.recorded);
        assert_uint_in_range(trial_shrink(&trial, &plan, &spec, 300), 1, 400);
        plan_from_recording(&plan, &trial.recorded);

        const int repairs_before = count_repairs();
        assert_uint_in_range(trial_shrink(&trial, &plan, &spec, 300), 1, 400);
        assert_true(plan_count_faults(&plan) <= faults / 2);
        assert_false(passes(NULL));
        assert_int_equal(trial.violation.property, property);
        assert_int_equal(count_repairs(), repairs_before);
    }
}

AFTER_EACH_TEST {
    spec.deadline_us = 0;
}

TEST(a_long_run_is_cancelled_immediately) {
    options = options_for(QUORUM_MAJORITY);
    options.fault_phase_us = 1000000 * US_PER_S;
    plan_generate(&plan, &options, 1);
    spec.deadline_us = 1;
    assert_true(passes(NULL));
    assert_int_equal(result.cause, CAUSE_INTERRUPTED);
    assert_true(result.verdict.counts.events < 100000);
}

TEST(a_failure_is_unchanged_if_shrinking_is_cancelled) {
    find(RULE_STABLE_STORAGE);
    const struct event violation = trial.violation;
    const struct fault_plan before = plan;
    spec.deadline_us = 1;
    (void)trial_shrink(&trial, &plan, &spec, 150);
    assert_memory_equal(&trial.violation, &violation, sizeof violation);
    assert_memory_equal(&plan, &before, sizeof before);
}

struct counter {
    struct event_sink sink;
    uint64_t events, hash;
    int violations;
};

static void count(struct event_sink *sink, const struct event *event) {
    struct counter *self = (struct counter *)sink;
    assert_int_equal(event->seq, ++self->events);
    self->violations += event->kind == EVENT_VIOLATION;
    self->hash = (self->hash ^ (uint64_t)event->t_us ^ (uint64_t)event->kind << 40) *
                 UINT64_C(1099511628211);
}

TEST(a_plan_gives_the_same_events_each_time) {
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct counter first = { .sink = { count } }, second = { .sink = { count } };
        generate_plan(QUORUM_ACTIVE, seed);
        assert_true(passes(&first.sink));
        memset(&trial, 0x77, sizeof trial);
        assert_true(passes(&second.sink));
        assert_int_equal(first.events, second.events);
        assert_int_equal(first.hash, second.hash);
        assert_int_equal(first.violations, 0);
    }
}

TEST(the_recorded_commands_fail_like_the_targeted_faults) {
    find(RULE_WAIT_AFTER_REVIVE);
    const struct event found = trial.violation;

    plan_from_recording(&plan, &trial.recorded);
    assert_false(passes(NULL));
    assert_int_equal(trial.violation.t_us, found.t_us);
    assert_string_equal(trial.violation.detail, found.detail);
}

TEST(the_first_violation_ends_the_run_and_is_passed_on) {
    struct counter counter = { .sink = { count } };
    find(RULE_STABLE_STORAGE);
    assert_false(passes(&counter.sink));
    assert_true(counter.violations >= 1 && counter.events == result.verdict.counts.events);
    assert_int_equal(result.verdict.counts.exit, 1);
}
