/* Nodes that are other people's programs: what a trace tells of them, and how it is judged. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "judge.h"

static const struct trace_header header = {
    .elect = { .nodes = 3, .policy = QUORUM_NONE, .programs = true, .timers = { .hop_us = 5000 } },
    .programs = { .command = "python3 raft.py" },
};

static struct monitor monitor;
static char reported[1000]; /* what the judges said, a line each */

static void hear(struct event_sink *sink, const struct event *event) {
    if (event->kind != EVENT_VIOLATION) return;
    strcat(reported, event->text);
    strcat(reported, "\n");
}
static struct event_sink ear = { hear };

static int begin(void **state) {
    reported[0] = '\0';
    monitor_init(&monitor, &header, &ear);
    return 0;
}

static struct event event_at(int64_t t_us, enum event_kind kind, uint8_t node) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.t_us = t_us;
    event.kind = kind;
    event.node = node;
    event.term = TERM_NONE;
    event.leader = NODE_NONE;
    return event;
}

static void take(const struct event *event) {
    monitor_event(&monitor, event);
}

static void start(int64_t t_us, uint8_t node) {
    const struct event event = event_at(t_us, EVENT_START, node);
    take(&event);
}

static void end(int64_t t_us, uint8_t node) {
    const struct event event = event_at(t_us, EVENT_STOP, node);
    take(&event);
}

static void role(int64_t t_us, uint8_t node, const char *word, uint32_t term) {
    struct event event = event_at(t_us, EVENT_ROLE, node);
    text_copy(event.word, sizeof event.word, word);
    event.role = role_by_name(word);
    event.term = term;
    take(&event);
}

/* until_us: TIME_NEVER for a leader without a lease */
static void lead(int64_t t_us, uint8_t node, uint32_t term, int64_t until_us) {
    struct event event = event_at(t_us, EVENT_LEASE, node);
    role(t_us, node, "leader", term);
    event.term = term;
    event.until_us = until_us;
    take(&event);
}

static void follow(int64_t t_us, uint8_t node, uint8_t leader, uint32_t term) {
    struct event event = event_at(t_us, EVENT_FOLLOW, node);
    event.leader = leader;
    event.term = term;
    take(&event);
}

static void start_all(void) {
    for (uint8_t node = 0; node < 3; node++) start(0, node);
}

/* ---- S1, S3 ------------------------------------------------------------------------------ */

static void a_term_has_one_leader(void **state) {
    start_all();
    lead(1000, 0, 1, TIME_NEVER);
    lead(2000, 1, 2, TIME_NEVER); /* an old leader that has not heard is legal */
    assert_string_equal(reported, "");
    lead(3000, 2, 2, TIME_NEVER);
    assert_string_equal(reported, "S1 election safety: C leads in term 2, in which B has led\n");
}

static void a_term_never_falls_not_even_in_a_new_life(void **state) {
    start_all();
    role(1000, 0, "candidate", 1);
    end(2000, 0);
    start(3000, 0);
    assert_string_equal(reported, "");
    role(3000, 0, "follower", 0);
    assert_string_equal(
        reported,
        "S3 vote and term: A fell from term 1 to 0: it was restarted and had stored nothing\n");
    reported[0] = '\0';
    role(4000, 1, "follower", 7);
    role(5000, 1, "follower", 6);
    assert_string_equal(reported, "S3 vote and term: B fell from term 7 to 6\n");
}

/* ---- S2 ---------------------------------------------------------------------------------- */

static void leases_never_run_at_once(void **state) {
    start_all();
    lead(1000, 0, 1, 101000);
    lead(101000, 1, 2, 201000);
    assert_string_equal(reported, "");
    lead(200000, 2, 3, 300000);
    assert_string_equal(
        reported, "S2 lease exclusivity: C holds a lease while B's runs for another 1.0 ms\n");
}

static void without_terms_two_may_lead_for_a_moment_only(void **state) {
    start_all();
    lead(0, 1, TERM_NONE, TIME_NEVER);
    lead(100000, 0, TERM_NONE, TIME_NEVER);
    monitor_time(&monitor, 125000);
    assert_string_equal(reported, "");
    role(125000, 1, "follower", TERM_NONE);
    monitor_time(&monitor, 900000);
    assert_string_equal(reported, "");
    lead(1000000, 2, TERM_NONE, TIME_NEVER);
    monitor_time(&monitor, 1025001);
    assert_string_equal(reported, "S2 lease exclusivity: A C lead at once for more than 25 ms\n");
    monitor_time(&monitor, 2000000);
    assert_int_equal(monitor.state.broken[PROPERTY_S2], 1);
}

static void a_lease_does_not_excuse_who_leads_without_one(void **state) {
    start_all();
    for (int64_t t_us = 0; t_us < 300000; t_us += 100000) {
        lead(t_us, 0, TERM_NONE, t_us + 300000);
        if (t_us == 0) lead(t_us, 1, 7, TIME_NEVER); /* one term alone says nothing */
    }
    assert_string_equal(reported, "S2 lease exclusivity: A B lead at once for more than 25 ms\n");
}

static void a_lease_that_ends_in_time_leaves_one_leader(void **state) {
    start_all();
    lead(0, 0, TERM_NONE, 120000);
    lead(100000, 1, TERM_NONE, TIME_NEVER);
    monitor_time(&monitor, 900000);
    lead(1000000, 0, TERM_NONE, 1020000);
    monitor_time(&monitor, 2000000);
    assert_string_equal(reported, "");
}

static void a_frozen_leader_does_not_lead_beside_another(void **state) {
    const struct event stall = event_at(1000, EVENT_STALL, 0);
    const struct event wake = event_at(900000, EVENT_WAKE, 0);
    start_all();
    lead(0, 0, TERM_NONE, TIME_NEVER);
    take(&stall);
    lead(100000, 1, TERM_NONE, TIME_NEVER);
    take(&wake);
    monitor_time(&monitor, 925000);
    assert_string_equal(reported, "");
    monitor_time(&monitor, 925001);
    assert_string_equal(reported, "S2 lease exclusivity: A B lead at once for more than 25 ms\n");
}

/* ---- S6 ---------------------------------------------------------------------------------- */

static void message(int64_t t_us, enum event_kind kind, uint64_t id, uint8_t from, uint8_t to,
                    uint32_t term) {
    struct event event = event_at(t_us, kind, kind == EVENT_SEND ? from : to);
    event.id = id;
    event.from = from;
    event.to = to;
    event.term = term;
    event.reason = DROP_LOSS;
    take(&event);
}

static void whoever_is_followed_has_led(void **state) {
    start_all();
    role(1000, 0, "candidate", 1);
    follow(2000, 1, 0, 1); /* its first beat was faster than its `state` */
    lead(3000, 0, 1, TIME_NEVER);
    monitor_time(&monitor, 2000000);
    assert_string_equal(reported, "");
    follow(3000000, 2, 1, 1);
    follow(3000001, 2, 0, 1); /* to take it back does not help */
    monitor_time(&monitor, 4000000);
    assert_string_equal(reported, "");
    assert_int_equal(monitor_open_us(&monitor, 3000001), 4000000);
    monitor_time(&monitor, 4000001);
    assert_string_equal(
        reported, "S6 leader view: C follows B in term 1, which never had the role `leader`\n");
    assert_int_equal(monitor_open_us(&monitor, 3000001), TIME_PAST);
}

static void whoever_a_third_node_has_chosen_leads_when_it_hears_of_it(void **state) {
    start_all();
    message(1000, EVENT_SEND, 1, 0, 1, 7); /* A chooses B, and tells it and C */
    message(1000, EVENT_SEND, 2, 0, 2, 7);
    message(2000, EVENT_DELIVER, 2, 0, 2, 7);
    follow(2000, 2, 1, 7);
    monitor_time(&monitor, 5000000);
    message(9000000, EVENT_DELIVER, 1, 0, 1, 7);
    lead(9000000, 1, 7, TIME_NEVER);
    monitor_time(&monitor, 20000000);
    assert_string_equal(reported, "");
}

static void a_message_counts_as_long_as_it_is_under_way_however_many_are(void **state) {
    start_all();
    message(1000, EVENT_SEND, 1, 0, 1, 7);
    follow(2000, 2, 1, 7);
    for (uint64_t id = 2; id < 2 + 2 * STATE_FLIGHTS_MAX; id++) {
        message(3000, EVENT_SEND, id, 0, 2, 7);
    }
    monitor_time(&monitor, 5000000);
    message(9000000, EVENT_DELIVER, 1, 0, 1, 7);
    monitor_time(&monitor, 10000000);
    assert_string_equal(reported, "");
    monitor_time(&monitor, 10000001);
    assert_string_equal(
        reported, "S6 leader view: C follows B in term 7, which never had the role `leader`\n");
}

static void a_stalled_node_is_not_asked_whether_it_leads(void **state) {
    const struct event stall = event_at(3000, EVENT_STALL, 1);
    const struct event wake = event_at(5000000, EVENT_WAKE, 1);
    start_all();
    follow(2000, 2, 1, 7);
    take(&stall);
    monitor_time(&monitor, 4000000);
    take(&wake);
    monitor_time(&monitor, 6000000);
    assert_string_equal(reported, "");
    monitor_time(&monitor, 6000001);
    assert_string_equal(
        reported, "S6 leader view: C follows B in term 7, which never had the role `leader`\n");
}

static void of_a_lost_message_nobody_knows_what_it_would_have_done(void **state) {
    start_all();
    message(1000, EVENT_SEND, 1, 0, 1, 7);
    follow(2000, 2, 1, 7);
    message(3000, EVENT_DROP, 1, 0, 1, 7);
    message(4000, EVENT_SEND, 2, 0, 2, 8);
    message(4001, EVENT_DELIVER, 2, 0, 2, 8);
    follow(5000, 0, 2, 8); /* but what was lost before is not about this */
    monitor_time(&monitor, 5000000);
    message(6000000, EVENT_SEND, 3, 0, 1, 9);
    message(6000001, EVENT_DROP, 3, 0, 1, 9);
    follow(6000002, 2, 1, 9); /* the news took longer to C than to get lost */
    monitor_time(&monitor, 9000000);
    assert_string_equal(
        reported, "S6 leader view: A follows C in term 8, which never had the role `leader`\n");
}

static void whom_a_third_node_has_chosen_may_be_in_a_later_term_by_then(void **state) {
    start_all();
    message(2000, EVENT_SEND, 1, 1, 0, 1); /* B chooses A */
    follow(2000, 1, 0, 1);
    role(3000, 0, "candidate", 2);
    message(7000, EVENT_DELIVER, 1, 1, 0, 1);
    monitor_time(&monitor, 9000000);
    assert_string_equal(reported, "");
    follow(9000000, 1, 0, 1); /* and now nothing can tell it */
    monitor_time(&monitor, 19000000);
    assert_string_equal(
        reported, "S6 leader view: B follows A in term 1, which never had the role `leader`\n");
}

static void a_leader_may_die_before_it_says_so(void **state) {
    start_all();
    role(1000, 0, "candidate", 1);
    message(2000, EVENT_SEND, 1, 0, 1, 1);
    end(2000, 0);
    start(3000, 0);
    message(7000, EVENT_DELIVER, 1, 0, 1, 1);
    follow(7000, 1, 0, 1);
    monitor_time(&monitor, 5000000);
    assert_string_equal(reported, "");
    follow(6000000, 1, 0, 2); /* it has said nothing of this term */
    monitor_time(&monitor, 9000000);
    assert_string_equal(
        reported, "S6 leader view: B follows A in term 2, which never had the role `leader`\n");
}

/* ---- L1, N1 ------------------------------------------------------------------------------ */

static void with_recover_a_leader_is_due(void **state) {
    struct trace_header hurried = header;
    hurried.programs.recover_us = 500000;
    monitor_init(&monitor, &hurried, &ear);
    start_all();
    monitor_time(&monitor, 500000);
    assert_string_equal(reported, "");
    monitor_time(&monitor, 500001);
    monitor_time(&monitor, 900000);
    assert_string_equal(reported, "L1 recovery: nobody leads 500 ms after the last fault\n");
    reported[0] = '\0';
    lead(1000000, 0, 1, TIME_NEVER);
    end(3000000, 0);
    monitor_time(&monitor, 3500000);
    assert_string_equal(reported, "");
    monitor_time(&monitor, 3500001);
    assert_string_equal(reported, "L1 recovery: nobody leads 500 ms after the last fault\n");
}

static void command(int64_t t_us, struct command command) {
    struct event event = event_at(t_us, EVENT_COMMAND, NODE_NONE);
    event.command = command;
    take(&event);
}

static void a_leader_is_due_while_more_than_half_reach_each_other(void **state) {
    struct trace_header hurried = header;
    hurried.programs.recover_us = 500000;
    monitor_init(&monitor, &hurried, &ear);
    start_all();
    lead(0, 0, 1, TIME_NEVER);
    follow(0, 1, 0, 1);
    command(1000, (struct command){ .kind = COMMAND_CUT, .x = 0, .y = 1, .one_way = true });
    monitor_time(&monitor, 900000); /* A still reaches C */
    assert_string_equal(reported, "");
    command(900000, (struct command){ .kind = COMMAND_CUT, .x = 0, .y = 2 });
    role(900001, 1, "candidate", 2);
    assert_int_equal(monitor_open_us(&monitor, 900001), 1400000);
    monitor_time(&monitor, 1400002);
    assert_string_equal(reported,
                        "L1 recovery: nobody leads but A, which most nodes neither reach nor "
                        "follow, 500 ms after the last fault\n");
}

static void an_error_fails_the_run(void **state) {
    struct event error = event_at(1000, EVENT_ERROR, 0);
    start_all();
    text_copy(error.text, sizeof error.text, "A ended by itself with status 1");
    take(&error);
    assert_string_equal(reported, "N1 program: A ended by itself with status 1\n");
    assert_int_equal(monitor.verdict.exit, 1);
}

static void what_cannot_be_judged_is_said(void **state) {
    char buffer[500];
    struct text text = text_in(buffer, sizeof buffer);
    const struct state *ring = &monitor.state;
    start_all();
    lead(1000, 0, 1, TIME_NEVER);
    const struct unjudged unjudged = monitor_unjudged(&monitor, ring->now_us);
    unjudged_say(&unjudged, &text);
    assert_string_equal(buffer, "S2 (no node tells a lease), S6 (no node tells whom it follows), "
                                "L1 (give --recover)");
}

/* ---- the trace ---------------------------------------------------------------------------- */

static void messages_are_counted_by_type(void **state) {
    struct event send = event_at(5, EVENT_SEND, 0);
    char line[TRACE_LINE_BYTES];
    send.to = 1;
    for (unsigned i = 0; i < 30; i++) {
        struct text word = text_in(send.word, sizeof send.word);
        text_addf(&word, "t%u", i < 3 ? 0 : i);
        send.id = i + 1;
        take(&send);
    }
    assert_int_equal(monitor.verdict.type_count, TYPES_MAX);
    assert_string_equal(monitor.verdict.type[0].word, "t0");
    assert_int_equal(monitor.verdict.type[0].count, 3);
    assert_string_equal(monitor.verdict.type[TYPES_MAX - 1].word, "...");
    assert_int_equal(monitor.verdict.type[TYPES_MAX - 1].count, 5);
    monitor.verdict.type_count = 2;
    struct text text = text_in(line, sizeof line);
    write_verdict_line(&monitor.verdict, &header, &text);
    assert_non_null(strstr(line, "\"messages\":{\"t0\":3,\"t3\":1}}"));
}

int main(void) {
    struct CMUnitTest tests[] = {
        cmocka_unit_test(a_term_has_one_leader),
        cmocka_unit_test(a_term_never_falls_not_even_in_a_new_life),
        cmocka_unit_test(leases_never_run_at_once),
        cmocka_unit_test(without_terms_two_may_lead_for_a_moment_only),
        cmocka_unit_test(a_lease_does_not_excuse_who_leads_without_one),
        cmocka_unit_test(a_lease_that_ends_in_time_leaves_one_leader),
        cmocka_unit_test(a_frozen_leader_does_not_lead_beside_another),
        cmocka_unit_test(whoever_is_followed_has_led),
        cmocka_unit_test(whoever_a_third_node_has_chosen_leads_when_it_hears_of_it),
        cmocka_unit_test(a_message_counts_as_long_as_it_is_under_way_however_many_are),
        cmocka_unit_test(a_stalled_node_is_not_asked_whether_it_leads),
        cmocka_unit_test(of_a_lost_message_nobody_knows_what_it_would_have_done),
        cmocka_unit_test(whom_a_third_node_has_chosen_may_be_in_a_later_term_by_then),
        cmocka_unit_test(a_leader_may_die_before_it_says_so),
        cmocka_unit_test(with_recover_a_leader_is_due),
        cmocka_unit_test(a_leader_is_due_while_more_than_half_reach_each_other),
        cmocka_unit_test(an_error_fails_the_run),
        cmocka_unit_test(what_cannot_be_judged_is_said),
        cmocka_unit_test(messages_are_counted_by_type),
    };
    for (size_t i = 0; i < sizeof tests / sizeof tests[0]; i++) {
        tests[i].setup_func = begin;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
