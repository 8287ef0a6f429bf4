/* What the events of an application add up to, beside a cluster that A leads. */
#include "core/base/error.h"
#include "core/judge/monitor.h"
#include "core/judge/verdict.h"
#include "core/ring/make_event.h"
#include "core/trace/summary.h"
#include "systems/subject/report/app_report.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/workload/repeats.h"

#include "unit/notation.h"

static struct monitor monitor;
static const char *repeated_error; /* in the events of the application */

static void put(enum event_kind kind, uint8_t node, int t_ms) {
    struct event event;
    make_event(&event, MS(t_ms), kind, node);
    if (kind == EVENT_ROLE)
        event.role = ROLE_LEADER;
    if (kind == EVENT_LEASE)
        event.lease_until_us = TIME_NEVER;
    if (kind == EVENT_BUSY)
        event.core_wait_us = event.t_us;
    monitor_event(&monitor, &event);
}

static void every_2s(enum system_event_kind kind, int from_ms, int until_ms) {
    for (int t_ms = from_ms; t_ms <= until_ms; t_ms += 2000) {
        struct event event;
        system_event_make(&event, MS(t_ms), kind, NODE_NONE);
        system_event(&event)->printed_us = event.t_us;
        system_event(&event)->server = NODE_NONE;
        text_copy(event.own_text, sizeof event.own_text, repeated_error);
        monitor_event(&monitor, &event);
    }
}

/* The application is served every 2 s, until 10 s. */
static void begin(int64_t max_downtime_us) {
    struct trace_header header = { .subject = &subject_system,
                                   .engine = ENGINE_THREADS,
                                   .elect = { .nodes = 2, .policy = QUORUM_NONE },
                                   .max_downtime_us = max_downtime_us };
    header.elect.timers.vote_timeout_us = MS(1000);
    system_setup(&header)->has_app = true;
    monitor_init(&monitor, &header, NULL);
    repeated_error = "";

    put(EVENT_START, A, 0);
    put(EVENT_START, B, 0);
    put(EVENT_ROLE, A, 0);
    put(EVENT_LEASE, A, 0);
    every_2s(SYSTEM_EVENT_APP_SERVED, 2000, 6000);
    put(EVENT_READY, NODE_NONE, 6000);
    every_2s(SYSTEM_EVENT_APP_SERVED, 8000, 10000);
}

static struct verdict verdict(void) {
    return verdict_of(&monitor, monitor.state.now_us, 0);
}

TEST(a_slow_rhythm_is_no_downtime_but_a_missed_turn_is) {
    begin(MS(3000));
    assert_int_equal(verdict().summary.app.downtime_us, 0);

    every_2s(SYSTEM_EVENT_APP_SERVED, 14000, 16000);
    assert_int_equal(verdict().summary.app.downtime_us, MS(2000));
    assert_int_equal(verdict().exit, EXIT_HOLDS);

    every_2s(SYSTEM_EVENT_APP_SERVED, 22000, 22000);
    assert_int_equal(verdict().summary.app.downtime_us, MS(6000));
    assert_int_equal(verdict().exit, EXIT_VIOLATED);
}

TEST(a_run_ends_only_after_the_next_turn) {
    begin(0);
    assert_true(monitor_open_us(&monitor, MS(10000)) > MS(130000));

    every_2s(SYSTEM_EVENT_APP_SERVED, 12000, 12000);
    assert_true(monitor_open_us(&monitor, MS(10000)) < MS(12000));
}

TEST(it_has_two_minutes_in_which_the_cluster_serves) {
    begin(0);
    put(EVENT_STOP, A, 10000);
    every_2s(SYSTEM_EVENT_APP_UNSERVED, 14000, 200000);
    put(EVENT_START, A, 200000);
    put(EVENT_ROLE, A, 200000);
    put(EVENT_LEASE, A, 200000);
    every_2s(SYSTEM_EVENT_APP_UNSERVED, 202000, 318000);
    assert_int_equal(verdict().exit, EXIT_INCONCLUSIVE);

    every_2s(SYSTEM_EVENT_APP_UNSERVED, 320000, 324000);
    const struct verdict failed = verdict();
    assert_string_equal(
        verdict_reason(&failed, NULL).data,
        "the cluster served again after 190.0 s, your application not within 120 s");
}

TEST(load_excuses_its_silence_but_not_its_errors) {
    for (int has_errors = 0; has_errors <= 1; has_errors++) {
        begin(0);
        repeated_error = has_errors ? "READONLY" : "";
        every_2s(SYSTEM_EVENT_APP_UNSERVED, 14000, 140000);
        put(EVENT_BUSY, NODE_NONE, 140000);
        assert_int_equal(verdict().exit, has_errors ? EXIT_VIOLATED : EXIT_INCONCLUSIVE);
    }
}

TEST(an_outage_of_the_cluster_is_not_blamed_on_it) {
    begin(MS(3000));
    put(EVENT_STOP, A, 10000);
    every_2s(SYSTEM_EVENT_APP_UNSERVED, 14000, 20000);
    put(EVENT_START, A, 20000);
    put(EVENT_ROLE, A, 20000);
    put(EVENT_LEASE, A, 20000);
    every_2s(SYSTEM_EVENT_APP_SERVED, 21000, 21000);

    struct text why = text_local(300);
    app_report_describe(&system_state(&monitor.state)->app, &monitor.header, true, &why);
    assert_true(text_starts(why.data, "The cluster itself did not serve for 10.0 s.\n"));
}

TEST(a_stall_of_the_cluster_does_not_end_the_wait_for_it) {
    const struct app *app = &system_state(&monitor.state)->app;
    begin(0);
    every_2s(SYSTEM_EVENT_APP_UNSERVED, 14000, 30000);

    assert_false(app_has_settled(app, MS(10000), MS(35000)));
    assert_true(app_has_settled(app, MS(10000), MS(50000)));
}

TEST(an_error_is_new_and_keeps_coming) {
    static struct repeats repeats;
    repeats_add(&repeats, "tick 0", 0);
    repeats_clear(&repeats, true);

    for (int i = 1; i <= 3; i++) {
        assert_string_equal(repeats_find(&repeats, MS(i)), "");
        repeats_add(&repeats, text_temp("order %d: READONLY", i), MS(i));
        repeats_add(&repeats, "    at save (orders.js:7)", MS(i));
        repeats_add(&repeats, text_temp("tick %d", i), MS(i));
    }

    assert_string_equal(repeats_find(&repeats, MS(4)), "order 3: READONLY");
    assert_string_equal(repeats_find(&repeats, MS(60000)), "");
}
