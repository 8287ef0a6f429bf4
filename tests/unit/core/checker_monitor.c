/* Tests the monitor: how it forwards events and violations, and how it checks nodes that are
 * external programs.  See checker_fixture.h for the notation. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/network/make_event.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "core/trace/property.h"
#include "core/trace/state.h"

#include "unit/checker_fixture.h"

static struct event passed[8];
static int passed_count;

static void pass(struct event_sink *sink, const struct event *event) {
    assert_true(passed_count < (int)COUNT_OF(passed));
    passed[passed_count++] = *event;
}

static void monitor_of(enum engine_kind engine) {
    static struct event_sink sink = { pass };
    trace_begin(config_of(3, QUORUM_MAJORITY, (struct timers){}), put_to_monitor);
    trace.header.engine = engine;
    memset(&monitor, 0x55, sizeof monitor);
    monitor_init(&monitor, &trace.header, &sink);
}

/* Prints everything that the monitor forwards for a line, and the exit code unless it is 0. */
static void watch(const char *line, struct text *out) {
    passed_count = 0;
    check_line(line, out);
    for (const struct event *event = passed; event < passed + passed_count; event++) {
        assert_true(event == passed || event->t_us >= event[-1].t_us);
        text_appendf(out, "%s%d ", event > passed ? ", " : "", (int)event->seq);
        if (event->kind != EVENT_VIOLATION)
            text_append(out, event_name(event));
        else {
            text_appendf(out, "%s%s after %u", event->expected ? "expected " : "",
                         property_code(event->property), event->cause_seq);
        }
    }
    if (monitor.verdict.exit != 0)
        text_appendf(out, "; exit %d", monitor.verdict.exit);
}

TEST(violations_follow_their_cause_and_are_counted) {
    monitor_of(ENGINE_SIM);
    SCRIPT(watch, "0 A starts => 1 start\n"
                  "1 A leases term 1 by - => 2 lease, 3 S4 after 2, 4 S5 after 2; exit 1\n");
    assert_int_equal(monitor.verdict.events, 4);
    assert_int_equal(monitor.verdict.elections, 1);
    assert_int_equal(monitor.verdict.violations, 2);
    assert_int_equal(monitor.state.violation_counts[PROPERTY_QUORUM_CERTIFICATE], 1);
}

TEST(time_alone_can_cause_a_violation) {
    monitor_of(ENGINE_SIM);
    SCRIPT(watch, "0 ABC start => 1 start, 2 start, 3 start\n"
                  "60000 => 4 L2 after 0, 5 L1 after 0; exit 1\n");
}

TEST(a_missed_deadline_comes_before_the_event_that_shows_it) {
    monitor_of(ENGINE_SIM);
    SCRIPT(watch, "0 ABC start => 1 start, 2 start, 3 start\n");
    const int64_t due_us = monitor_check_deadlines(&monitor, 0);
    SCRIPT(watch, "100 A is candidate in term 1 => 4 L2 after 0, 5 role; exit 1\n");
    assert_int_equal(passed[0].t_us, due_us);
}

TEST(an_expected_violation_fails_nothing_and_one_that_is_not_checked_is_not_shown) {
    monitor_of(ENGINE_SIM);
    monitor.expected_violations = monitor.checked_properties = 1u << PROPERTY_LEASE_WITHIN_VOTES;
    SCRIPT(watch, "1 A leases term 1 by - => 1 lease, 2 expected S5 after 1\n");
    assert_int_equal(monitor.verdict.violations, 0);
}

TEST(liveness_fails_a_run_on_threads_only_on_request) {
    struct event violation = { .kind = EVENT_VIOLATION, .property = PROPERTY_RECOVERY };
    monitor_of(ENGINE_SIM);
    assert_true(monitor_violation_fails_run(&monitor, &violation));
    monitor_of(ENGINE_THREADS);
    assert_false(monitor_violation_fails_run(&monitor, &violation));
    monitor.strict_liveness = true;
    assert_true(monitor_violation_fails_run(&monitor, &violation));
    violation.expected = true;
    assert_false(monitor_violation_fails_run(&monitor, &violation));
}

/* This is how a recording gets its verdict. */
TEST(replayed_events_are_counted_but_neither_checked_nor_passed_on) {
    monitor_of(ENGINE_SIM);
    SCRIPT(watch, "1 A leases term 1 by - => 1 lease, 2 S4 after 1, 3 S5 after 1; exit 1");
    const struct trace_verdict verdict = monitor.verdict;
    monitor_of(ENGINE_SIM);
    for (int i = 0; i < 3; i++)
        monitor_replay_event(&monitor, &passed[i]);
    assert_int_equal(passed_count, 3);
    assert_memory_equal(&monitor.verdict, &verdict, sizeof verdict);
    SCRIPT(watch, "2 A writes in term 1 => 4 leader_write; exit 1");
}

TEST(a_failed_expectation_fails_the_run) {
    monitor_of(ENGINE_SIM);
    monitor.sink.put(&monitor.sink, &(struct event){ .kind = EVENT_EXPECT, .met = true });
    assert_int_equal(monitor.verdict.exit, 0);
    monitor.sink.put(&monitor.sink, &(struct event){ .kind = EVENT_EXPECT, .met = false });
    assert_int_equal(monitor.verdict.expectations_met, 1);
    assert_int_equal(monitor.verdict.expectations_failed, 1);
    assert_int_equal(monitor.verdict.exit, 1);
}

/* ---- programs: two leaders without terms may overlap for 25; a follower may be 1000 early ---- */

static void programs(int recover_ms) {
    trace_begin_programs(put_to_monitor);
    trace.header.programs.recover_us = MS(recover_ms);
    check_from_start(UINT32_MAX);
    CHECK_LINE("0 ABC start");
}

TEST(a_violation_has_the_time_of_its_deadline_however_late_the_next_event_is) {
    programs(0);
    SCRIPT(check_line, "1 A leads\n"
                       "100 B leads\n"
                       "6000 A is follower => S2\n"
                       "when => 125001 us\n");

    programs(0);
    SCRIPT(check_line, "1 A follows B in term 1\n"
                       "6000 C is candidate in term 2 => S6\n"
                       "when => 1001001 us\n");

    programs(500);
    SCRIPT(check_line, "1 A leads term 1\n"
                       "700 A is follower in term 1\n"
                       "6000 B leads term 2 => L1\n"
                       "when => 1200001 us\n"
                       "details => recovery: nobody leads 500 ms after the loss of the leader\n");
}

TEST(election_safety_an_old_leader_may_linger_but_a_term_has_only_one) {
    programs(0);
    SCRIPT(check_line, "1 A leads term 1\n"
                       "2 B leads term 2\n"
                       "3 C leads term 2 => S1\n"
                       "details => election safety: C leads in term 2, in which B has led\n");
}

TEST(vote_and_term_the_term_of_a_program_never_falls_not_even_after_a_restart) {
    programs(0);
    SCRIPT(check_line, "1 A is candidate in term 1\n"
                       "2 A stops\n"
                       "3 A starts\n"
                       "3 A is follower in term 0 => S3\n"
                       "details => vote and term: A fell from term 1 to 0: it was revived and had "
                       "stored nothing\n"
                       "4 B is follower in term 7\n"
                       "5 B is follower in term 6 => S3\n"
                       "details => vote and term: B fell from term 7 to 6\n");
}

TEST(single_leader_the_leases_of_programs_never_overlap) {
    programs(0);
    SCRIPT(check_line, "1 A leads term 1 until 101\n"
                       "101 B leads term 2 until 201\n"
                       "200 C leads term 3 until 300 => S2\n"
                       "details => single leader: C holds a lease while B's runs for another "
                       "1.0 ms\n");
}

TEST(single_leader_without_terms_two_may_lead_only_briefly) {
    programs(0);
    SCRIPT(check_line, "0 B leads\n"
                       "100 A leads\n"
                       "125 B is follower\n"
                       "500 cut A B\n"
                       "1000 C leads\n"
                       "1025\n"
                       "1025.001 => S2\n"
                       "details => single leader: A and C lead at once for more than 25 ms\n"
                       "2000\n");
}

TEST(single_leader_overlaps_add_up_until_the_next_fault_but_a_repair_is_not_a_fault) {
    programs(0);
    SCRIPT(check_line,
           "0 B leads\n"
           "100 A leads\n"
           "120 B is follower\n"
           "500 heal\n"
           "1000 C leads\n"
           "1005\n"
           "1005.001 => S2\n"
           "details => single leader: A and C lead at once, and [...] add up to more than 25 ms\n"
           "1010 A is follower\n"
           "2000 B leads\n"
           "2010\n");
}

TEST(single_leader_a_lease_or_term_of_only_one_leader_exempts_only_if_the_lease_ends_in_time) {
    programs(0);
    SCRIPT(check_line, "0 A leads until 300\n"
                       "0 B leads term 7\n"
                       "100 A leads until 400 => S2\n"
                       "200 A leads until 500\n");
    programs(0);
    SCRIPT(check_line, "0 A leads until 120\n"
                       "100 B leads\n"
                       "1000 A leads until 1005\n"
                       "2000\n");
}

TEST(single_leader_a_paused_leader_counts_again_when_it_resumes) {
    programs(0);
    SCRIPT(check_line, "0 A leads\n"
                       "1 A pauses\n"
                       "100 B leads\n"
                       "900 A resumes\n"
                       "925\n"
                       "925.001 => S2\n");
}

TEST(known_leader_a_node_that_is_followed_must_soon_report_that_it_leads) {
    programs(0);
    SCRIPT(check_line, "1 A is candidate in term 1\n"
                       "2 B follows A in term 1\n"
                       "3 A leads term 1\n"
                       "3000 C follows B in term 1\n"
                       "3001 C follows A in term 1\n" /* Retracting the claim does not help. */
                       "4000\n");
    assert_int_equal(monitor_pending_until_us(&monitor, MS(3001)), MS(4000));
    SCRIPT(check_line, "4000.001 => S6\n"
                       "details => known leader: C follows B in term 1, in which A has led and B "
                       "has not\n");
    assert_int_equal(monitor_pending_until_us(&monitor, MS(3001)), TIME_DISTANT_PAST);
}

TEST(known_leader_a_leader_chosen_by_a_third_node_has_time_until_it_is_notified) {
    programs(0);
    SCRIPT(check_line, "1 A sends #1 to B, term 7\n"
                       "1 A sends #2 to C, term 7\n"
                       "2 C gets #2 from A, term 7\n"
                       "2 C follows B in term 7\n"
                       "9000 B gets #1 from A, term 7\n"
                       "9000 B leads term 7\n"
                       "20000\n");
}

TEST(known_leader_waits_for_the_notification_however_many_messages_are_in_flight) {
    programs(0);
    CHECK_LINE("1 A sends #1 to B, term 7\n2 C follows B in term 7");
    for (int i = 0; i < 2 * STATE_IN_FLIGHT_MAX; i++)
        CHECK_LINE("3 A sends to C, term 7");
    SCRIPT(check_line, "9000 B gets #1 from A, term 7\n"
                       "10000\n"
                       "10000.001 => S6\n");
}

TEST(known_leader_waits_for_a_paused_node) {
    programs(0);
    SCRIPT(check_line, "2 C follows B in term 7\n"
                       "3 B pauses\n"
                       "5000 B resumes\n"
                       "6000\n"
                       "6000.001 => S6\n");
}

TEST(known_leader_is_waived_only_by_a_lost_message_to_the_leader) {
    programs(0);
    SCRIPT(check_line, "1 A sends to B, term 7\n"
                       "2 C follows B in term 7\n"
                       "3 B drops from A, term 7, reason loss\n"
                       "4 A sends to C, term 8\n"
                       "4 C gets from A, term 8\n"
                       "5 A follows C in term 8\n" /* C has never sent a message. */
                       "5000 => S6\n"
                       "details => known leader: A follows C in term 8, in which C never had the "
                       "role `leader`\n"
                       /* The loss may also come first. */
                       "6000 A sends to B, term 9\n"
                       "6001 B drops from A, term 9, reason loss\n"
                       "6002 C follows B in term 9\n"
                       "9000\n");
}

TEST(known_leader_is_waived_if_the_leader_is_in_a_later_term_when_notified) {
    programs(0);
    SCRIPT(check_line, "2 B sends to A, term 1\n"
                       "2 B follows A in term 1\n"
                       "3 A is candidate in term 2\n"
                       "7 A gets from B, term 1\n"
                       "9000 B follows A in term 1\n" /* No message is in flight now. */
                       "19000 => S6\n");
}

TEST(known_leader_is_waived_if_the_leader_died_before_it_could_report) {
    programs(0);
    SCRIPT(check_line, "1 A is candidate in term 1\n"
                       "2 A sends to B, term 1\n"
                       "2 A stops\n"
                       "3 A starts\n"
                       "7 B gets from A, term 1\n"
                       "7 B follows A in term 1\n"
                       "8 C leads term 1\n"
                       "9 C is candidate in term 2\n"
                       "9 C leads term 2\n"
                       "6000 B follows A in term 2\n" /* It has sent nothing in this term. */
                       "9000 => S6\n"
                       "details => known leader: B follows A in term 2, in which C has led and A "
                       "has not\n");
}

/* Its lease may have come too late, or its first heartbeat may have gone unanswered. */
TEST(known_leader_a_candidate_need_not_become_leader) {
    programs(0);
    SCRIPT(check_line, "1 A sends to B\n"
                       "2 B gets from A\n"
                       "2 B follows A\n"
                       "9000\n");
    programs(0);
    SCRIPT(check_line, "1 A sends to B, term 1\n"
                       "2 B gets from A, term 1\n"
                       "2 B follows A in term 1\n"
                       "3 C leads term 2\n"
                       "9000\n");
}

TEST(known_leader_without_terms_a_follower_must_not_keep_naming_the_wrong_leader) {
    programs(0);
    SCRIPT(check_line, "1 A sends to B\n"
                       "2 B gets from A\n"
                       "2 B follows A\n"
                       "5000 C leads\n"
                       "6000\n"
                       "6000.001 => S6\n");
    programs(0);
    SCRIPT(check_line, "1 A sends to B\n"
                       "2 B gets from A\n"
                       "2 B follows A\n"
                       "5000 C leads\n"
                       "5900 B follows C\n"
                       "9000\n");
}

TEST(known_leader_is_violated_when_another_node_leads_that_term_however_late) {
    programs(0);
    CHECK_LINE("1 A sends to B, term 1\n2 B gets from A, term 1");
    /* Unrefuted claims do not fill up the table. */
    for (int term = 1; term <= CLAIMS_MAX + 1; term++)
        CHECK_LINE("%d B follows A in term %d", term * 2000, term);

    CHECK_LINE("90000 C leads term %d", CLAIMS_MAX + 1);
    SCRIPT(check_line, "90000.001 => S6\n");
}

TEST(recovery_with_recover_some_program_must_lead_in_time) {
    programs(500);
    SCRIPT(check_line, "500\n"
                       "500.001 => L1\n"
                       "details => recovery: nobody leads 500 ms after the start\n"
                       "1000 A leads term 1\n"
                       "3000 A stops\n"
                       "3500\n"
                       "3500.001 => L1\n");
}

TEST(recovery_a_leader_counts_while_most_nodes_reach_or_follow_it) {
    programs(500);
    SCRIPT(check_line, "0 A leads term 1\n"
                       "0 B follows A in term 1\n"
                       "1 cut A > B\n"
                       "900 cut A C\n"
                       "900.001 B is candidate in term 2\n");
    assert_int_equal(monitor_pending_until_us(&monitor, 900001), MS(1400));
    SCRIPT(check_line, "1400.002 => L1\n"
                       "details => recovery: nobody leads but A, which lacks a two-way link with "
                       "most nodes, 500 ms after the last fault\n");
}

TEST(node_protocol_a_program_that_fails_fails_the_run) {
    programs(0);
    SCRIPT(check_line, "1 A fails saying A exited unexpectedly with status 1 => N1\n"
                       "details => node protocol: A exited unexpectedly with status 1\n");
    assert_int_equal(monitor.verdict.exit, 1);
}

TEST(an_unchecked_property_is_named_with_the_reason) {
    struct text text = text_local(500);
    programs(0);
    CHECK_LINE("1 A leads term 1");
    const struct unchecked unchecked = monitor_unchecked(&monitor, MS(1));
    for (enum unchecked_reason reason = UNCHECKED_NONE + 1; reason < UNCHECKED_COUNT; reason++) {
        struct text part = text_local(200);
        unchecked_describe_reason(&unchecked, reason, &part);
        if (part.length > 0)
            text_appendf(&text, "%s%s", text.length > 0 ? "; " : "", part.data);
    }

    EXPECT_TEXT(text.data, "single leader: no node [...] a lease; known leader: no node "
                           "[...] its leader; recovery: requires --recover; "
                           "stability: requires --stable");
}

TEST(the_messages_of_programs_are_counted_by_type_and_too_many_types_as_one) {
    struct text line = text_local(TRACE_LINE_BYTES);
    programs(0);
    for (int i = 0; i < 30; i++)
        CHECK_LINE("1 A sends to B, type t%d", i < 3 ? 0 : i);
    jsonl_write_verdict(&monitor.verdict, &trace.header, &line);
    EXPECT_TEXT(line.data, "[...]\"messages\":{\"t0\":3,\"t3\":1,[...],\"t24\":1,\"...\":5}}");
}

/* Returns the exit code of a run that must have a leader after 2 s but never gets one, and that
 * spends `percent` of its time waiting for a CPU. */
static int exit_under_steady_load(int percent) {
    const int64_t limit_us = 2 * US_PER_S, step_us = 200 * US_PER_MS;
    monitor_of(ENGINE_THREADS);
    monitor.downstream = NULL;

    bool continues = true;
    for (int64_t t_us = step_us; continues; t_us += step_us) {
        continues = t_us <= time_max(limit_us, monitor_pending_until_us(&monitor, limit_us));

        struct event event;
        make_event(&event, t_us, EVENT_BUSY, NODE_NONE);
        event.span_from_us = t_us - step_us;
        event.cpu_wait_us = step_us * percent / 100;
        monitor_handle_event(&monitor, &event);
        if (t_us != limit_us)
            continue;

        make_event(&event, t_us, EVENT_EXPECT, NODE_NONE);
        event.span_until_us = limit_us;
        event.is_leaderless = true;
        monitor_handle_event(&monitor, &event);
    }

    return monitor.verdict.exit;
}

TEST(a_run_is_extended_until_its_outage_exceeds_the_cpu_wait_but_not_forever) {
    assert_int_equal(exit_under_steady_load(60), EXIT_VIOLATED);
    assert_int_equal(exit_under_steady_load(100), EXIT_INCONCLUSIVE);
}

TEST(load_does_not_explain_an_outage_without_a_majority) {
    for (uint8_t running = 1; running <= 2; running++) {
        struct event event;
        monitor_of(ENGINE_THREADS);
        monitor.downstream = NULL;
        for (uint8_t node = 0; node < running; node++) {
            make_event(&event, 0, EVENT_START, node);
            monitor_handle_event(&monitor, &event);
        }

        make_event(&event, MS(100), EVENT_BUSY, NODE_NONE);
        event.cpu_wait_us = MS(100);
        monitor_handle_event(&monitor, &event);
        make_event(&event, MS(100), EVENT_EXPECT, NODE_NONE);
        event.span_until_us = MS(100);
        event.is_leaderless = true;
        monitor_handle_event(&monitor, &event);
        assert_int_equal(monitor.verdict.exit, running == 1 ? EXIT_VIOLATED : EXIT_INCONCLUSIVE);
    }
}
