/* Random faults: a plan stays within what its policy guarantees, violates nothing, brings about the
 * situations that matter, and finds broken rules; a plan that fails can be shortened. */
#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "bench/faults/trial.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/judge/monitor.h"
#include "core/judge/violations.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"

#include "notation.h"

static struct plan_trial trial;
static struct fault_plan plan, other;

static struct plan_options options_for(enum quorum_policy policy) {
    return (struct plan_options){ .nodes_min = NODES_MIN,
                                  .nodes_max = NODES_MAX,
                                  .policy = policy,
                                  .timers = { .drift_ppm = DRIFT_PPM_DEFAULT } };
}

static void draw(enum quorum_policy policy, uint64_t seed) {
    const struct plan_options options = options_for(policy);
    plan_draw(&plan, &options, seed);
}

/* ---- plans ---- */

enum { PLANS = 1000 };

TEST(the_same_seed_draws_the_same_plan) {
    for (uint64_t seed = 0; seed < 50; seed++) {
        memset(&plan, 0x11, sizeof plan);
        draw(QUORUM_ACTIVE, seed);
        memcpy(&other, &plan, sizeof plan);
        memset(&plan, 0x22, sizeof plan);
        draw(QUORUM_ACTIVE, seed);
        assert_memory_equal(&plan, &other, sizeof plan);
    }
}

/* It can be read back for the plan's ring, so its nodes exist. */
static void check_command(const struct command *command) {
    const int32_t rho = (int32_t)plan.config.timers.drift_ppm;
    struct text written = text_local(256), again = text_local(256);
    struct command read;
    command_print(command, &written);
    if (!command_parse(written.data, plan.config.nodes, &read))
        fail_msg("%s", written.data);
    command_print(&read, &again);
    assert_string_equal(written.data, again.data);
    assert_in_range(command->drift_ppm + rho, 0, 2 * rho);
}

/* It stays when all else is healed. */
static bool is_lasting_cut(const struct fault *fault) {
    return fault->at_us == plan.calm_us && fault->command.kind == COMMAND_CUT;
}

TEST(faults_are_valid_commands_in_the_order_of_time_and_end_with_their_cure) {
    for (uint64_t seed = 0; seed < QUORUM_COUNT * PLANS; seed++) {
        draw(seed % QUORUM_COUNT, seed / QUORUM_COUNT);
        assert_true(plan.count <= FAULTS_MAX);
        for (const struct fault *fault = plan.fault; fault < plan.fault + plan.count; fault++) {
            assert_in_range(fault->at_us, fault > plan.fault ? fault[-1].at_us : 0, plan.calm_us);
            assert_int_equal(fault->cure || is_lasting_cut(fault), fault->at_us == plan.calm_us);
            check_command(&fault->command);
        }
        assert_true(plan.end_us > plan.calm_us + plan_recovery_us(&plan));
    }
}

TEST(quorum_none_gets_no_fault_that_hides_a_live_node) {
    for (uint64_t seed = 0; seed < PLANS; seed++) {
        draw(QUORUM_NONE, seed);
        const struct timers *t = &plan.config.timers;
        for (int i = 0; i < plan.count; i++) {
            const struct command *command = &plan.fault[i].command;
            assert_non_null(strstr("kill delay duplicate drift resign", command_word(command)));
            assert_true(2 * (command->delay_us + t->hop_us) < t->hop_timeout_us);
        }
    }
}

TEST(links_often_stay_cut_but_leave_a_connected_quorum) {
    for (enum quorum_policy policy = QUORUM_ACTIVE; policy <= QUORUM_MAJORITY; policy++) {
        int half_connected = 0;
        for (uint64_t seed = 0; seed < PLANS; seed++) {
            struct cuts cuts;
            draw(policy, seed);
            cuts_init(&cuts, plan.config.nodes);
            for (const struct fault *fault = plan.fault; fault < plan.fault + plan.count; fault++) {
                if (!is_lasting_cut(fault))
                    continue;
                assert_true(fault->command.one_way && cuts_command(&cuts, &fault->command));
            }
            const struct node_set all = set_all(cuts.nodes);
            assert_true(quorum_is_connected(policy, cuts.nodes, all, all, cuts.blocked));
            half_connected += !cuts_are_clean(&cuts);
        }
        assert_in_range(half_connected, PLANS / 4, PLANS / 2);
    }
}

TEST(every_kind_of_fault_is_drawn_alone_and_with_many_others) {
    uint32_t alone = 0;
    int with_many = 0, shuffled = 0;
    for (uint64_t seed = 0; seed < PLANS; seed++) {
        draw(QUORUM_MAJORITY, seed);
        if (__builtin_popcount(plan.kinds) == 1)
            alone |= plan.kinds;
        with_many += __builtin_popcount(plan.kinds) >= 6;
        shuffled += plan.shuffle;
    }
    assert_int_equal(alone, (1u << FAULT_KIND_COUNT) - 1);
    assert_in_range(with_many, PLANS / 5, PLANS * 4 / 5);
    assert_in_range(shuffled, PLANS / 3, PLANS * 2 / 3);
}

TEST(a_plan_without_one_node_has_a_ring_of_the_others_and_the_same_timers) {
    for (uint64_t seed = 0; seed < 300; seed++) {
        draw(QUORUM_ACTIVE, seed);
        const struct elect_config before = plan.config;
        assert_int_equal(plan_without_node(&plan, seed % before.nodes), before.nodes > NODES_MIN);
        if (before.nodes == NODES_MIN)
            continue;
        assert_int_equal(plan.config.nodes, before.nodes - 1);
        assert_int_equal(plan.config.timers.vote_timeout_us, before.timers.vote_timeout_us);
        for (int i = 0; i < plan.count; i++)
            check_command(&plan.fault[i].command);
        struct node_set met = SET_EMPTY;
        uint8_t node = A;
        for (; !set_has(met, node); node = plan.config.next[node])
            met = set_with(met, node);
        assert_true(node == A && set_equal(met, set_all(plan.config.nodes)));
    }
}

static void without_b(const char *line, struct text *out) {
    plan_draw(&plan, &(struct plan_options){ .nodes_min = 4, .nodes_max = 4 }, 1);
    assert_false(plan_without_node(&plan, B)); /* never fewer than were asked for */
    plan.nodes_min = NODES_MIN;
    plan.count = 1;
    assert_true(command_parse(line, 4, &plan.fault[0].command) && plan_without_node(&plan, B));
    if (plan.count > 0)
        command_print(&plan.fault[0].command, out);
}

TEST(the_nodes_after_one_that_goes_move_up_a_name) {
    STORY(without_b, "kill A C D          => kill A B C\n"
                     "kill B\n"
                     "partition A B | C D => partition A | B C\n"
                     "partition A C | B   => partition A B\n"
                     "cut A > D           => cut A > C\n"
                     "cut B D\n"
                     "delay 5ms           => delay 5ms\n"
                     "loss 10 D > C       => loss 10 C > B\n"
                     "drift D 100         => drift C 100\n");
}

/* ---- runs ---- */

static bool is_sanitized(void) {
    return getenv("SAN") != NULL && getenv("SAN")[0] != '\0';
}

/* A sanitizer gets too few seeds to see everything. */
static void survives(enum quorum_policy policy) {
    const uint64_t seeds = is_sanitized() ? 100 : tries_all() ? 2000 : 500;
    struct plan_options options = options_for(policy);
    uint64_t seen = 0;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        if (seed > seeds / 10)
            options.faults_us = 2 * US_PER_S;
        plan_draw(&plan, &options, seed);
        if (!trial_run(&trial, &plan, NULL))
            fail_msg("seed %d: %s", (int)seed, trial.violation.detail);
        assert_int_equal(trial.monitor.verdict.violations, 0);
        seen |= trial.sometimes.seen;
    }
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT && !is_sanitized(); kind++) {
        if ((seen >> kind & 1) != 0 || !sometimes_applies(kind, policy))
            continue;
        fail_msg("never: %s", sometimes_table[kind].help);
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

/* Within how many seeds, and as what, each broken rule is found.  Those without a number are found
 * only by `check`: terms that race do no lasting harm, and candidates that do not give way hardly
 * ever return together. */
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
    [RULE_WAIT_AFTER_REVIVE] = { 100, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_LEASE_FROM_SEND] = { 20, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_LEASE_WITHIN_VOTES] = { 5, "S2 S5", QUORUM_MAJORITY, 0 },
    [RULE_TERM_ORDER] = { 20, "S3", QUORUM_MAJORITY, 0 },
    [RULE_REPLY_TERM] = { 50, "S1 S4", QUORUM_MAJORITY, 3 },
    [RULE_REPLY_QUORUM] = { 20, "S2 S4", QUORUM_MAJORITY, 0 },
    [RULE_MEMBERSHIP_DELAY] = { 200, "S1 S2 L3", QUORUM_ACTIVE, 4 },
    [RULE_LEADER_STICKINESS] = { 50, "L1 L3", QUORUM_MAJORITY, 0 },
    [RULE_GRANTED_TERM] = { 50, "S3", QUORUM_ACTIVE, 0 },
    [RULE_CANDIDATE_TIMEOUT] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_HIGHER_TERM] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_PRE_VOTE_QUORUM] = { 50, "L1", QUORUM_MAJORITY, 3 },
    [RULE_HOP_SKIP] = { 100, "L1 L3", QUORUM_ACTIVE, 3 },
    [RULE_DIRECT_MESSAGES] = { 50, "L1", QUORUM_MAJORITY, 0 },
    [RULE_RELEASE_TERM] = { 200, "S5", QUORUM_MAJORITY, 0 },
    [RULE_RESIGNED_GOES_LAST] = { 200, "L1", QUORUM_MAJORITY, 0 },
    [RULE_HIGHER_TERM_WHEN_FREE] = { .as = "" },
    [RULE_EXTINCTION] = { .as = "" },
    [RULE_GIVE_WAY] = { .as = "" },
    [RULE_RELEASE] = { .as = "" },
    [RULE_TERM_AT_ONCE] = { .as = "" },
};

/* Leaves the first plan that fails in `plan`. */
static void find(enum rule rule) {
    const struct finding *row = &findings[rule];
    struct plan_options options = options_for(row->policy);
    if (row->nodes != 0)
        options.nodes_min = options.nodes_max = row->nodes;
    options.broken = rule_break(options.broken, rule);
    for (int seed = 1; seed <= row->within; seed++) {
        plan_draw(&plan, &options, (uint64_t)seed);
        if (!trial_run(&trial, &plan, NULL))
            return;
    }
    fail_msg("--break %s is not found in %d seeds", rule_table[rule].name, row->within);
}

TEST(broken_rules_are_found) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        const struct finding *row = &findings[rule];
        assert_non_null(row->as);
        if (row->within == 0 || (row->within > 50 && is_sanitized()))
            continue;
        find(rule);
        const char *found = property_name(trial.violation.property);
        if (strstr(row->as, found) == NULL)
            fail_msg("%s: %s", rule_table[rule].name, found);
    }
}

static int cures(void) {
    int count = 0;
    for (int i = 0; i < plan.count; i++)
        count += plan.fault[i].cure;
    return count;
}

/* Without the cure no leader would be due. */
TEST(a_shortened_plan_fails_in_the_same_way_and_keeps_the_cure_that_it_needs) {
    FOR_EACH (rule, "stable-storage", "reply-quorum", "higher-term") {
        find(rule_by_name(rule));
        const enum property property = trial.violation.property;
        const int faults = plan.count, cures_before = cures();
        assert_in_range(trial_shrink(&trial, &plan, &other, 150), 1, 150);
        assert_true(plan.count < faults / 2);
        assert_false(trial_run(&trial, &plan, NULL));
        assert_int_equal(trial.violation.property, property);
        if (property != PROPERTY_L1)
            continue;
        assert_int_equal(cures(), trial.violation.t_us > plan.calm_us ? cures_before : 0);
    }
}

static int asked_left;

static bool is_interrupted(void) {
    return asked_left-- <= 0;
}

AFTER_EACH_TEST {
    trial.interrupted = NULL;
}

TEST(a_long_run_is_broken_off_at_once) {
    struct plan_options options = options_for(QUORUM_MAJORITY);
    options.faults_us = 1000000 * US_PER_S;
    plan_draw(&plan, &options, 1);
    trial.interrupted = is_interrupted;
    asked_left = 5;
    assert_true(trial_run(&trial, &plan, NULL) && trial.broken_off);
    assert_int_equal(asked_left, -1);
    assert_true(trial.monitor.verdict.events < 100000);
}

TEST(a_failure_stays_as_it_was_if_its_shortening_is_broken_off) {
    find(RULE_STABLE_STORAGE);
    const struct violation violation = trial.violation;
    const struct fault_plan before = plan;
    trial.interrupted = is_interrupted;
    asked_left = 0;
    (void)trial_shrink(&trial, &plan, &other, 150);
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
        draw(QUORUM_ACTIVE, seed);
        assert_true(trial_run(&trial, &plan, &first.sink));
        memset(&trial, 0x77, sizeof trial);
        trial.interrupted = NULL;
        assert_true(trial_run(&trial, &plan, &second.sink));
        assert_int_equal(first.events, second.events);
        assert_int_equal(first.hash, second.hash);
        assert_int_equal(first.violations, 0);
    }
}

/* Without a sink, events get no numbers and the state skips messages.  No judge may notice. */
TEST(a_run_without_a_sink_is_judged_the_same) {
    static struct monitor watched;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct counter counter = { .sink = { count } };
        draw(seed % 2 == 0 ? QUORUM_ACTIVE : QUORUM_MAJORITY, seed);
        (void)trial_run(&trial, &plan, &counter.sink);
        const uint64_t seen = trial.sometimes.seen;
        watched = trial.monitor;
        (void)trial_run(&trial, &plan, NULL);
        assert_int_equal(trial.sometimes.seen, seen);
#define SAME(part) assert_memory_equal(&trial.monitor.part, &watched.part, sizeof watched.part)
        SAME(verdict);
        SAME(safety);
        SAME(liveness);
        SAME(channel.last_delivered);
        SAME(state.availability.unable_us);
#undef SAME
    }
}

TEST(the_first_violation_ends_the_run_and_is_passed_on) {
    struct counter counter = { .sink = { count } };
    find(RULE_STABLE_STORAGE);
    assert_false(trial_run(&trial, &plan, &counter.sink));
    assert_true(counter.violations >= 1 && counter.events == trial.monitor.verdict.events);
    assert_int_equal(trial.monitor.verdict.exit, 1);
}
