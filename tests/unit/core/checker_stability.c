/* Tests the stability property for programs and real systems: when a leader must stay, and each
 * legitimate reason for it to step down. */
#include "unit/test.h"

#include "unit/checker_fixture.h"

#include "systems/subject/system_subjects.h"

/* A leads three programs in term 1, and both others follow it. */
static void elect_a(void) {
    trace_begin_programs(put_to_monitor);
    trace.header.programs.checks_stability = true;
    check_from_start(1u << PROPERTY_STABILITY);
    CHECK_LINE("0 ABC starts\n"
               "10 A leads in term 1\n"
               "15 BC is follower in term 1\n"
               "15 BC follows A in term 1\n");
}

static void heartbeat(int ms, char to) {
    CHECK_LINE("%d A sends to %c\n%d %c gets from A\n", ms, to, ms + 5, to);
}

/* Two heartbeats reach this follower within 100 ms. */
static void settle(int ms, char follower) {
    heartbeat(ms, follower);
    heartbeat(ms + 50, follower);
}

/* From 200 ms on, B is A's only supporter. */
static void back_a(void) {
    elect_a();
    CHECK_LINE("20 isolate C\n");
    settle(100, 'B');
}

static void a_may_go(int ms) {
    CHECK_LINE("%d A is follower in term 2\n", ms);
}

static void a_must_stay(int ms) {
    CHECK_LINE("%d A is follower in term 2 => L3\n", ms);
}

TEST(a_returning_follower_may_not_depose_the_leader) {
    back_a();
    CHECK_LINE("900 heal\n");
    a_must_stay(910);
    CHECK_LINE("910 details => stability: A stopped leading, although it had reached a majority "
               "without a fault for 755 ms (A and B)\n");
}

TEST(a_supporter_may_not_follow_another_leader) {
    back_a();
    CHECK_LINE("300 B follows C in term 2 => L3\n");
    CHECK_LINE("300 details => stability: B follows C instead of A, although A had reached a "
               "majority without a fault for 145 ms (A and B)\n");
}

TEST(one_heartbeat_is_not_enough) {
    elect_a();
    heartbeat(100, 'B');
    a_may_go(200);
    assert_int_equal(monitor_unchecked(&monitor, MS(200)).reason[PROPERTY_STABILITY],
                     UNCHECKED_UNSETTLED);
}

TEST(replies_are_not_heartbeats) {
    elect_a();
    CHECK_LINE("50 B sends to A\n55 A gets from B\n");
    settle(100, 'B');
    a_may_go(200);
}

TEST(each_fault_in_the_majority_exempts_the_leader_for_a_limited_time) {
    static const char *const faults[][2] = {
        { "cut B > A", "heal" },
        { "delay 1ms A > B", "delay 0ms" },
        { "loss 1% B > A", "loss 0%" },
        { "reorder 1%", "reorder 0%" },
        { "note nothing yet", "reset A B" },
        { "B pauses", "B resumes" },
        { "A pauses", "A resumes" },
        { "disk A slow 1ms", "disk A works" },
        { "drift B 300000", "drift B 0" },
    };

    for (size_t i = 0; i < 2 * COUNT_OF(faults); i++) {
        back_a();
        CHECK_LINE("200 %s\n300 %s\n", faults[i / 2][0], faults[i / 2][1]);
        heartbeat(400, 'B');
        if (i % 2 == 0) {
            a_may_go(500);
        } else {
            heartbeat(450, 'B');
            a_must_stay(500);
        }
    }
}

/* C reveals a heartbeat interval of 50 ms and dies, and A reveals a timeout of 400 ms.  A leads
 * from 700 ms on. */
static void elect_a_slowly(int delay_ms, bool pauses) {
    trace_begin_programs(put_to_monitor);
    trace.header.programs.checks_stability = true;
    trace.header.cluster.timers.hop_us = MS(5);
    check_from_start(1u << PROPERTY_STABILITY);
    CHECK_LINE("0 ABC starts\n"
               "10 C leads in term 1\n"
               "45 C sends to A\n50 A gets from C\n"
               "95 C sends to A\n100 A gets from C\n"
               "110 C stops\n"
               "110 delay %dms\n",
               delay_ms);
    if (pauses)
        CHECK_LINE("200 A pauses\n500 A resumes\n");

    CHECK_LINE("500 A wakes\n"
               "500 A sends to B\n"
               "500 A is candidate in term 2\n"
               "600 B gets from A\n"
               "600 B is follower in term 2\n"
               "700 A leads in term 2\n");
}

static void back_a_slowly(int delay_ms, bool pauses) {
    elect_a_slowly(delay_ms, pauses);
    CHECK_LINE("700 B follows A in term 2\n");
    for (int ms = 750; ms < 1000; ms += 50)
        heartbeat(ms, 'B');
}

TEST(a_constant_delay_exempts_only_if_the_timers_are_too_short_for_it) {
    back_a_slowly(69, false);
    a_must_stay(1000);

    back_a_slowly(70, false);
    a_may_go(1000);
}

TEST(a_change_of_the_delay_is_a_fault) {
    back_a_slowly(30, false);
    CHECK_LINE("990 delay 40ms\n");
    a_may_go(1000);
}

TEST(a_node_that_was_paused_shows_no_timeout) {
    back_a_slowly(30, true);
    a_may_go(1000);
}

TEST(a_delay_exempts_a_leader_whose_lease_runs_out) {
    back_a_slowly(30, false);
    CHECK_LINE("990 A leases term 2 until 1000\n");
    a_may_go(1000);

    back_a_slowly(30, false);
    CHECK_LINE("990 A leases term 2 until 1100\n");
    a_must_stay(1000);
}

TEST(a_new_leader_may_give_up_by_itself_only_after_a_fault_or_without_its_voters) {
    static const char *const reasons[] = { "delay 31ms", "B is candidate in term 3", "B stops" };
    elect_a_slowly(30, false);
    CHECK_LINE("750 A wakes\n");
    a_must_stay(750);

    for (size_t i = 0; i < COUNT_OF(reasons); i++) {
        elect_a_slowly(30, false);
        CHECK_LINE("740 %s\n750 A wakes\n", reasons[i]);
        a_may_go(750);
    }
}

TEST(no_delay_exempts_a_leader_that_starts_a_new_term_on_a_late_answer) {
    elect_a_slowly(200, false);
    CHECK_LINE(
        "750 A wakes\n800 A wakes\n810 B sends to A\n820 A gets from B\n"
        "820 A is candidate in term 3 => L3\n"
        "820 details => stability: A stopped leading after a message from B, although it had a "
        "majority and no other node had a later term\n");
}

TEST(a_new_leader_may_step_down_on_a_message_only_for_a_reason) {
    static const char *const reasons[] = {
        "A wakes", /* for the second time, so its quorum may have timed out */
        "B is follower in term 3",
        "B is candidate in term 2",
        "A leases term 2 until 820",
        "delay 201ms",
        "resign A",
        "note no reason",
    };

    for (size_t i = 0; i < COUNT_OF(reasons); i++) {
        elect_a_slowly(200, false);
        CHECK_LINE("750 A wakes\n800 %s\n810 B sends to A\n820 A gets from B\n", reasons[i]);
        CHECK_LINE("820 A is follower in term 2%s\n", i + 1 == COUNT_OF(reasons) ? " => L3" : "");
    }
}

TEST(a_follower_of_a_new_leader_may_start_a_term_only_after_a_timeout) {
    static const struct {
        int follows_ms;
        bool times_out;
        const char *verdict;
    } rows[] = {
        { 905, false, " => L3" },
        { 905, true, "" },
        { 800, false, "" }, /* before any heartbeat can have arrived */
    };

    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        elect_a_slowly(200, false);
        CHECK_LINE("%d B follows A in term 2\n", rows[i].follows_ms);
        if (rows[i].times_out)
            CHECK_LINE("910 B wakes\n910 B sends to C\n");

        CHECK_LINE("915 A sends to B\n920 B gets from A\n920 B sends to A\n"
                   "920 B is candidate in term 3\n1125 A gets from B\n");
        CHECK_LINE("1125 A is follower in term 3%s\n", rows[i].verdict);
    }
}

TEST(a_resign_or_tell_command_exempts_the_leader_for_as_long_as_it_leads) {
    static const char *const commands[] = { "resign A", "tell C {\"type\":\"stand\"}" };
    for (size_t i = 0; i < COUNT_OF(commands); i++) {
        back_a();
        CHECK_LINE("200 %s\n", commands[i]);
        settle(300, 'B');
        a_may_go(500);
    }
}

TEST(a_pre_vote_from_the_time_of_a_fault_exempts_while_it_travels_or_is_held) {
    static const char *const outcomes[] = { "", "C gets #1 from B",
                                            "C drops #1 from B, reason loss" };
    for (size_t i = 0; i < COUNT_OF(outcomes); i++) {
        elect_a();
        CHECK_LINE("20 B sends #1 to C\n25 %s\n30 cut A C\n", outcomes[i]);
        settle(100, 'B');
        if (i < 2)
            a_may_go(200);
        else
            a_must_stay(200);
    }
}

TEST(a_vote_that_is_held_back_may_depose_the_leader_however_late_it_arrives) {
    for (int is_held = 0; is_held <= 1; is_held++) {
        elect_a();
        CHECK_LINE("20 cut A C\n20 hold B > C\n");
        if (is_held)
            CHECK_LINE("30 B sends #1 to C\n");
        settle(100, 'B');

        CHECK_LINE("5000 heal B C\n");
        if (is_held) {
            CHECK_LINE("5000 C gets #1 from B\n");
            a_may_go(5100);
        } else {
            a_must_stay(5100);
        }
    }
}

TEST(a_node_that_was_down_may_bring_a_later_term) {
    for (int term = 1; term <= 2; term++) {
        elect_a();
        CHECK_LINE("20 C stops\n");
        settle(100, 'B');
        CHECK_LINE("200 C starts\n200 C is follower in term %d\n", term);
        if (term == 2)
            a_may_go(210);
        else
            a_must_stay(210);
    }
}

TEST(an_unresponsive_real_leader_has_not_stepped_down) {
    static const char *const roles[] = { "is unknown in term 1", "is follower in term 2 => L3" };
    for (size_t i = 0; i < COUNT_OF(roles); i++) {
        trace_begin_programs(put_to_monitor);
        trace.header.subject = &subject_system;
        trace.header.programs.checks_stability = true;
        check_from_start(1u << PROPERTY_STABILITY);
        CHECK_LINE("0 ABC starts\n10 A leads in term 1\n15 BC follows A in term 1\n");
        put_to_monitor(&(struct event){ .t_us = MS(15), .kind = EVENT_READY, .node = NODE_NONE });
        CHECK_LINE("20 isolate C\n900 heal\n910 A %s\n", roles[i]);
    }
}
