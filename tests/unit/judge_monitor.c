/* Goal: every violation stands right behind its cause, numbered and counted, and fails the run
 * when it should.  Method: a lease that nobody signed breaks two properties at once. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "judge.h"

static struct monitor monitor;
static struct event told[16];
static int told_count;

static void hear(struct event_sink *sink, const struct event *event) {
    (void)sink;
    assert_true(told_count < 16);
    told[told_count++] = *event;
}
static struct event_sink ear = { hear };

static void begin(enum engine_kind engine) {
    const struct timers defaults = { .drift_ppm = DRIFT_PPM_DEFAULT };
    const uint8_t ring[3] = { 0, 1, 2 };
    struct trace_header header;
    memset(&header, 0, sizeof header);
    header.engine = engine;
    elect_ring(&header.elect, ring, 3);
    header.elect.policy = QUORUM_MAJORITY;
    header.elect.timers = timers_derive(3, QUORUM_MAJORITY, &defaults);
    memset(&monitor, 0x55, sizeof monitor);
    monitor_init(&monitor, &header, &ear);
    told_count = 0;
}

static struct event event_of(enum event_kind kind, int64_t t_us) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = kind;
    event.t_us = t_us;
    return event;
}

/* Breaks S4 and S5. */
static void take_bare_lease(void) {
    struct event lease = event_of(EVENT_LEASE, 1000);
    lease.term = 1;
    lease.until_us = 200000;
    monitor.sink.put(&monitor.sink, &lease);
}

static void violations_follow_their_cause_and_name_it(void **state) {
    begin(ENGINE_SIM);
    const struct event start = event_of(EVENT_START, 0);
    monitor_event(&monitor, &start);
    take_bare_lease();
    assert_int_equal(told_count, 4);
    for (int i = 0; i < told_count; i++) assert_int_equal(told[i].seq, i + 1);
    for (int i = 2; i < 4; i++) {
        assert_int_equal(told[i].kind, EVENT_VIOLATION);
        assert_int_equal(told[i].line, 2);
        assert_int_equal(told[i].t_us, 1000);
        assert_true(told[i].text[0] != '\0');
        assert_false(told[i].expected);
    }
    assert_int_equal(monitor.verdict.events, 4);
    assert_int_equal(monitor.verdict.elections, 1);
    assert_int_equal(monitor.verdict.violations, 2);
    assert_int_equal(monitor.verdict.exit, 1);
    assert_int_equal(monitor.state.broken[PROPERTY_S4], 1);
}

static void an_expected_violation_is_told_and_fails_nothing(void **state) {
    begin(ENGINE_SIM);
    monitor.expected = UINT32_C(1) << PROPERTY_S4 | UINT32_C(1) << PROPERTY_S5;
    take_bare_lease();
    assert_int_equal(told_count, 3);
    assert_true(told[1].expected && told[2].expected);
    assert_int_equal(monitor.verdict.violations, 0);
    assert_int_equal(monitor.verdict.exit, 0);
}

static void what_is_not_judged_is_not_told(void **state) {
    begin(ENGINE_SIM);
    monitor.judged = UINT32_C(1) << PROPERTY_S5;
    take_bare_lease();
    assert_int_equal(told_count, 2);
    assert_int_equal(told[1].property, PROPERTY_S5);
}

static void liveness_fails_a_threaded_run_only_when_asked(void **state) {
    struct event violation = event_of(EVENT_VIOLATION, 0);
    violation.property = PROPERTY_L1;
    begin(ENGINE_SIM);
    assert_true(monitor_fails(&monitor, &violation));
    begin(ENGINE_THREADS);
    assert_false(monitor_fails(&monitor, &violation));
    monitor.strict_liveness = true;
    assert_true(monitor_fails(&monitor, &violation));
    violation.expected = true;
    assert_false(monitor_fails(&monitor, &violation));
}

static void time_alone_breaks_what_was_due(void **state) {
    begin(ENGINE_SIM);
    for (uint8_t node = 0; node < 3; node++) {
        struct event start = event_of(EVENT_START, 0);
        start.node = node;
        start.leader = NODE_NONE;
        monitor_event(&monitor, &start);
    }
    monitor_time(&monitor, 60 * US_PER_S);
    assert_true(told_count > 3);
    assert_int_equal(told[3].kind, EVENT_VIOLATION);
    assert_int_equal(told[3].t_us, 60 * US_PER_S);
    assert_int_equal(told[3].line, 3);
}

/* As a branch knows its parent's past: the same verdict, and nothing told or found twice. */
static void what_is_recalled_counts_as_it_stands(void **state) {
    struct event past[3];
    begin(ENGINE_SIM);
    take_bare_lease();
    const struct trace_verdict verdict = monitor.verdict;
    memcpy(past, told, sizeof past);
    begin(ENGINE_SIM);
    for (int i = 0; i < 3; i++) monitor_replay(&monitor, &past[i]);
    assert_int_equal(told_count, 0);
    assert_memory_equal(&monitor.verdict, &verdict, sizeof verdict);
    const struct event next = event_of(EVENT_DUTY, 2000);
    monitor_event(&monitor, &next);
    assert_int_equal(told[0].seq, 4);
}

static void expectations_are_counted(void **state) {
    begin(ENGINE_SIM);
    struct event expect = event_of(EVENT_EXPECT, 0);
    expect.met = true;
    monitor_event(&monitor, &expect);
    assert_int_equal(monitor.verdict.exit, 0);
    expect.met = false;
    monitor_event(&monitor, &expect);
    assert_int_equal(monitor.verdict.expectations_met, 1);
    assert_int_equal(monitor.verdict.expectations_failed, 1);
    assert_int_equal(monitor.verdict.exit, 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(violations_follow_their_cause_and_name_it),
        cmocka_unit_test(an_expected_violation_is_told_and_fails_nothing),
        cmocka_unit_test(what_is_not_judged_is_not_told),
        cmocka_unit_test(liveness_fails_a_threaded_run_only_when_asked),
        cmocka_unit_test(time_alone_breaks_what_was_due),
        cmocka_unit_test(what_is_recalled_counts_as_it_stands),
        cmocka_unit_test(expectations_are_counted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
