/* Tests the final health check of a cluster that A leads.  P is 1 s, so the deadline is 34 s. */
#include "systems/subject/trace/health.h"

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/checker/monitor.h"
#include "core/checker/verdict.h"
#include "core/network/make_event.h"
#include "core/scenario/condition.h"
#include "core/scenario/statement.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

#include "unit/notation.h"

static struct monitor monitor;
static int64_t now_us;

static void put(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, now_us, kind, node);
    if (kind == EVENT_LEASE)
        event.lease_until_us = TIME_NEVER;
    if (kind == EVENT_BUSY)
        event.cpu_wait_us = now_us;
    monitor_handle_event(&monitor, &event);
}

static void report_role(uint8_t node, const char *role) {
    struct event event;
    make_event(&event, now_us, EVENT_ROLE, node);
    event.role = role_by_name(role);
    event.reports_no_leader = true;
    text_copy(event.role_name, sizeof event.role_name, role);
    monitor_handle_event(&monitor, &event);
}

static void submit(const char *text) {
    struct statement statement;
    struct statement_error error;
    struct event event;
    assert_true(statement_parse(text, strlen(text), 3, &statement, &error));
    make_event_command(&event, ++now_us, &statement.command);
    monitor_handle_event(&monitor, &event);
}

static void compare(uint8_t node, uint32_t missing) {
    struct event event;
    system_event_init(&event, now_us, SYSTEM_EVENT_COMPARED, node);
    system_event(&event)->comparison_result = missing > 0 ? COMPARISON_DIFFERENT : COMPARISON_EQUAL;
    system_event(&event)->write_count = 100;
    system_event(&event)->missing_count = missing;
    monitor_handle_event(&monitor, &event);
}

/* Serves A's client for length_ms. */
static void serve(int length_ms) {
    static const enum system_event_kind kinds[] = { SYSTEM_EVENT_ACKNOWLEDGED,
                                                    SYSTEM_EVENT_SERVED };
    now_us += MS(length_ms);
    for (int i = 0; i < 2; i++) {
        struct event event;
        system_event_init(&event, now_us, kinds[i], A);
        system_event(&event)->write_count = 1;
        event.span_from_us = now_us - MS(length_ms);
        event.span_until_us = now_us;
        monitor_handle_event(&monitor, &event);
    }
}

static void begin(void) {
    struct trace_header header = { .subject = &subject_system,
                                   .engine = ENGINE_THREADS,
                                   .cluster = { .node_count = 3, .policy = QUORUM_NONE } };
    header.cluster.timers.vote_timeout_us = MS(1000);
    system_setup(&header)->compares_members = true;
    monitor_init(&monitor, &header, NULL);

    now_us = 0;
    for (uint8_t node = A; node <= C; node++) {
        put(EVENT_START, node);
        report_role(node, node == A ? "leader" : "follower");
    }

    put(EVENT_LEASE, A);
    put(EVENT_READY, NODE_NONE);
}

static void check_all_but_c(void) {
    submit("check-members A B C");
    compare(A, 0);
    compare(B, 0);
}

static int exit_after(int wait_ms) {
    now_us += MS(wait_ms);
    (void)monitor_check_deadlines(&monitor, now_us);
    return verdict_of(&monitor, now_us, 0).exit;
}

static int exit_on_busy_machine(void) {
    assert_int_equal(exit_after(35000), EXIT_VIOLATED);
    put(EVENT_BUSY, NODE_NONE);
    return exit_after(0);
}

TEST(a_run_waits_until_a_member_has_caught_up) {
    begin();
    check_all_but_c();
    compare(C, 5);
    assert_int_equal(exit_after(33000), EXIT_INCONCLUSIVE);
    assert_true(monitor_pending_until_us(&monitor, 0) > now_us);

    compare(C, 0);
    assert_true(monitor_pending_until_us(&monitor, 0) < now_us);
    assert_int_equal(exit_after(5000), EXIT_PASS);
}

TEST(an_earlier_match_is_no_evidence) {
    begin();
    submit("compare");
    compare(C, 0);
    check_all_but_c();
    assert_int_equal(exit_after(35000), EXIT_VIOLATED);
}

TEST(a_witness_needs_only_its_role) {
    begin();
    report_role(C, "witness");
    check_all_but_c();
    assert_int_equal(exit_after(0), EXIT_PASS);
}

TEST(missing_a_guessed_deadline_is_inconclusive_but_missing_a_specified_one_fails) {
    for (int specified_ms = 0; specified_ms <= 5000; specified_ms += 5000) {
        begin();
        system_setup(&monitor.header)->is_failover_assumed = true;
        system_setup(&monitor.header)->configured_wait_timeout_us = MS(specified_ms);
        check_all_but_c();
        assert_int_equal(exit_after(35000), specified_ms > 0 ? EXIT_VIOLATED : EXIT_INCONCLUSIVE);
    }
}

TEST(only_a_visible_backoff_extends_the_deadline_and_only_once) {
    for (int backs_off = 0; backs_off <= 1; backs_off++) {
        begin();
        system_setup(&monitor.header)->failover_backoff_us = MS(20000);
        report_role(C, backs_off ? "backoff" : "syncing");
        check_all_but_c();
        serve(30000);
        assert_int_equal(exit_after(23000), backs_off ? EXIT_INCONCLUSIVE : EXIT_VIOLATED);
        assert_int_equal(exit_after(2000), EXIT_VIOLATED);
    }
}

TEST(a_member_is_exempt_only_until_its_fault_is_repaired) {
    static const char *const faults[][2] = {
        { "isolate C", "heal" },
        { "isolate A", "heal" },
        { "block C port 80", "heal" },
        { "disk C full", "disk C works" },
        { "call remove A to C", "call rejoin C" },
        { "call leave C", "call join C" },
    };

    for (size_t i = 0; i < 2 * COUNT_OF(faults); i++) {
        const bool is_repaired = i % 2 != 0;
        begin();
        submit(faults[i / 2][0]);
        report_role(C, "syncing");
        if (is_repaired)
            submit(faults[i / 2][1]);

        check_all_but_c();
        assert_int_equal(exit_after(35000), is_repaired ? EXIT_VIOLATED : EXIT_PASS);
    }
}

TEST(load_exempts_a_slow_start_but_not_an_exit) {
    begin();
    report_role(C, "starting");
    check_all_but_c();
    assert_int_equal(exit_on_busy_machine(), EXIT_INCONCLUSIVE);

    begin();
    report_role(C, "exited");
    check_all_but_c();
    assert_int_equal(exit_on_busy_machine(), EXIT_VIOLATED);
}

TEST(load_exempts_a_replica_only_if_it_makes_progress) {
    for (uint32_t progress = 0; progress <= 1; progress++) {
        begin();
        check_all_but_c();
        for (uint32_t i = 0; i < 10; i++) {
            serve(2000);
            compare(C, 100 - i * progress);
        }

        assert_int_equal(exit_on_busy_machine(), progress > 0 ? EXIT_INCONCLUSIVE : EXIT_VIOLATED);
    }
}

TEST(a_client_is_starved_once_another_has_long_been_served) {
    begin();
    serve(9000);
    assert_false(health_client_is_starved(&monitor.state, B));

    serve(2000);
    assert_true(health_client_is_starved(&monitor.state, B));
    assert_false(health_client_is_starved(&monitor.state, A));
}

/* Returns true if the machine's load could be why the condition has failed. */
static bool may_be_late(const char *text) {
    struct condition condition;
    struct condition_watch watch;
    struct statement_error error;
    assert_true(condition_parse(text, 3, &condition, &error));
    condition_watch_init(&watch, &monitor.state);

    const struct condition_interval interval =
        condition_failure_interval(&condition, &watch, &monitor.state, 0, now_us);
    return condition_interval_is_timed(&interval, monitor_viable_nodes(&monitor));
}

TEST(load_exempts_no_condition_on_nodes_that_are_cut_off_from_a_majority) {
    static const char *const conditions[] = { "ready",         "ready C",   "leader in C",
                                              "role C leader", "agreement", "nothing lost" };
    begin();
    text_copy(system_setup(&monitor.header)->advice[ADVICE_NO_MAJORITY], ADAPTER_ADVICE_BYTES,
              "add one");
    serve(1000);
    for (size_t i = 0; i < COUNT_OF(conditions); i++)
        assert_true(may_be_late(conditions[i]));

    submit("isolate C");
    for (size_t i = 0; i < COUNT_OF(conditions); i++)
        assert_int_equal(may_be_late(conditions[i]), text_equal(conditions[i], "nothing lost"));
    assert_true(may_be_late("leader in B") && may_be_late("ready A B"));

    submit("isolate B");
    assert_false(may_be_late("nothing lost") || may_be_late("leader in B"));
    assert_true(may_be_late("no leader") && may_be_late("role A follower"));
}

TEST(load_exempts_the_loss_of_a_leader_only_if_that_reached_a_majority) {
    for (int is_isolated = 0; is_isolated <= 1; is_isolated++) {
        struct condition stable;
        struct condition_watch watch;
        struct statement_error error;
        begin();
        text_copy(system_setup(&monitor.header)->advice[ADVICE_NO_MAJORITY], ADAPTER_ADVICE_BYTES,
                  "add one");
        submit(is_isolated ? "isolate A" : "isolate C");
        assert_true(condition_parse("stable for 9s", 3, &stable, &error));
        condition_watch_init(&watch, &monitor.state);
        (void)condition_poll(&watch, &stable, &monitor.state, now_us);

        /* B takes over, and then A steps down. */
        for (int step = 0; step < 2; step++) {
            now_us += US_PER_S;
            report_role(step == 0 ? B : A, step == 0 ? "leader" : "follower");
            put(EVENT_LEASE, B);
            const struct condition_interval interval =
                condition_failure_interval(&stable, &watch, &monitor.state, 0, now_us);
            assert_int_equal(condition_interval_is_timed(&interval, monitor_viable_nodes(&monitor)),
                             !is_isolated);
        }
    }
}
