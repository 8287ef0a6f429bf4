/* Tests that violations of recovery (L1), first election (L2) and stability (L3) are detected, and
 * that these properties are required only where they apply.  See checker_fixture.h for the
 * notation.
 *
 * With three nodes and quorum majority, the lease is 228.  A leader is required within 62 of the
 * start, 84 of a resignation, 372.6 of a leader's crash, and 716.6 of any other fault.
 */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/trace/property.h"

#include "unit/checker_fixture.h"

static void start_with(struct cluster_config config) {
    trace_begin(config, put_to_monitor);
    check_from_start(LIVENESS);
    CHECK_LINE("0 %s start", letters(set_all(config.node_count)).data);
}

static void ring_of(uint8_t nodes, enum quorum_policy policy) {
    start_with(config_of(nodes, policy, (struct timers){}));
}

/* All three follow A from 20 on. */
static void led_until(int lease_ms) {
    ring_of(3, QUORUM_MAJORITY);
    CHECK_LINE("20 A wins term 1 by ABC until %d", lease_ms);
}

TEST(first_election_is_due_two_rounds_after_the_start_and_recovery_much_later) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "1 note this is no fault\n"
                       "62\n"
                       "63 => L2\n"
                       "716\n"
                       "717 => L1\n"
                       "details => recovery: A B C have had a quorum and no fault for 716 ms, but "
                       "do not agree on a leader\n"
                       "9999\n");
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "62 A wins term 1 by ABC\n"
                       "100\n");
}

TEST(first_election_is_checked_while_recovery_has_no_deadline) {
    trace_begin(config_of(3, QUORUM_MAJORITY, (struct timers){}), put_to_monitor);
    check_from_start(LIVENESS);
    SCRIPT(check_line, "0 A starts\n"
                       "62\n"
                       "63 => L2\n");
}

TEST(recovery_counts_from_the_last_fault) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 cut A B\n"
                       "500 heal\n"
                       "1000 heal\n"
                       "1716\n"
                       "1717 A campaigns => L1\n");
}

TEST(recovery_needs_a_leader_that_has_a_lease_while_all_follow_it) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "20 A wins term 1 by AB until 890\n"
                       "717 => L1\n"
                       "1000 heal\n"
                       "1020 A wins term 1 by AB until 1100, bound 1900\n"
                       "1101 C votes for A in term 1 until 1900\n"
                       "1101 C follows A in term 1\n"
                       "1717 => L1\n");
}

TEST(recovery_a_node_follows_until_its_vote_ends_or_it_does_something_else) {
    static const char *const rows[][3] = {
        /* B's action, the end of A's lease, the expected violation */
        { "", "101", "" },
        { "", "100", "L1" },
        { "B votes for A in term 1 until 100", "101", "L1" },
        { "B campaigns", "101", "L1" },
        { "B follows C in term 2", "101", "L1" },
        { "B starts in term 1, voted A, until 400", "101", "L1" },
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        ring_of(3, QUORUM_MAJORITY);
        monitor.checked_properties = 1u << PROPERTY_RECOVERY;
        CHECK_LINE("0 heal\n"
                   "10 BC vote for A in term 1 until 101\n"
                   "10 BC follow A in term 1\n"
                   "50 %s\n"
                   "100 A leads term 1 by ABC until %s\n"
                   "800 => %s",
                   rows[i][0], rows[i][1], rows[i][2]);
    }
}

TEST(recovery_has_a_shorter_bound_after_the_crash_of_a_leader_that_all_followed) {
    led_until(900);
    SCRIPT(check_line, "100 kill A\n"
                       "100 A stops\n"
                       "472\n"
                       "473 => L1\n");
    led_until(900);
    SCRIPT(check_line, "100 kill A\n"
                       "100 A stops\n"
                       "472 B wins term 2 by BC until 8900\n"
                       "8000\n");
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "20 A wins term 1 by AB until 890\n"
                       "100 kill A\n"
                       "100 A stops\n"
                       "816\n"
                       "817 => L1\n");
}

TEST(recovery_has_the_shortest_bound_after_a_resignation_that_all_can_hear) {
    led_until(900);
    SCRIPT(check_line, "100 resign A\n"
                       "100 A resigns in term 1\n"
                       "184\n"
                       "185 => L1\n");
    led_until(900);
    SCRIPT(check_line, "90 isolate C\n"
                       "100 A resigns in term 1\n"
                       "185\n"
                       "817 => L1\n");
    ring_of(2, QUORUM_ACTIVE); /* There is no node to hand over to. */
    SCRIPT(check_line, "0 B stops\n"
                       "0 list 2 A\n"
                       "20 A wins term 1 until 900\n"
                       "100 A resigns in term 1\n"
                       "300\n");
}

TEST(recovery_waits_until_no_link_and_no_clock_has_a_fault) {
    static const char *const rows[][3] = {
        /* a fault, a command that does not end it, a command that does */
        { "loss 1", "loss 0 A > B", "loss 0" },
        { "loss 1 A > B", "loss 0 B > A", "loss 0 A > B" },
        { "loss 3 A > B", "heal", "loss 0" },
        { "delay 1us", "heal", "delay 0" },
        { "delay 1ms A > B", "delay 0s A > C", "delay 0s A > B" },
        { "duplicate 1", "heal", "duplicate 0" },
        { "duplicate 1 A > B", "duplicate 0 C > B", "duplicate 0 A > B" },
        { "reorder 1 C > B", "reorder 0 B > C", "reorder 0" },
        { "drift A 10001", "drift B 0", "drift A 10000" },
        { "drift A -10001", "drift B 0", "drift A -10000" },
        { "partition A | B | C", "loss 0", "partition A B | C" },
        { "isolate A B", "loss 0", "heal A B" },
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        ring_of(3, QUORUM_MAJORITY);
        CHECK_LINE("1 %s\n5000 %s\n9000 %s\n9716\n9726 => L1", rows[i][0], rows[i][1], rows[i][2]);
    }
}

TEST(recovery_waits_for_delayed_messages) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "1 delay 3s A > B\n"
                       "1000 delay 0\n"
                       "4716\n"
                       "4726 => L1\n");
}

TEST(recovery_needs_a_quorum_that_is_awake) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "1 A pauses\n"
                       "1 kill B\n"
                       "1 B stops\n"
                       "5000 A resumes\n"
                       "5717 => L1\n"
                       /* A restart ends a pause. */
                       "6000 A pauses\n"
                       "6001 A stops\n"
                       "9000 A starts\n"
                       "9717 => L1\n");
}

TEST(recovery_is_not_required_of_a_minority) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "1 partition A | B C\n"
                       "100 B wins term 1 by BC until 8900\n"
                       "8000\n");
}

/* Here the bound is 853.4, a list change waits 267.7, and a join waits 429.4. */
TEST(recovery_with_quorum_active_waits_for_the_list) {
    ring_of(3, QUORUM_ACTIVE);
    SCRIPT(check_line, "20 A wins term 1 by ABC until 20000\n"
                       "100 kill B C\n"
                       "100 BC stop\n"
                       "100 list 2 AC leaving C\n"
                       "300 A is follower in term 1\n"
                       "5000 list 3 A\n"
                       "5853\n"
                       "5854 => L1\n");
    ring_of(3, QUORUM_ACTIVE);
    SCRIPT(check_line, "0 kill C\n"
                       "10 list 2 AB joining C\n"
                       "1560\n"
                       "1561 => L1\n");
}

TEST(liveness_is_not_checked_with_quorum_none_or_with_unsafe_timers) {
    ring_of(3, QUORUM_NONE);
    CHECK_LINE("100000");
    start_with(config_of(3, QUORUM_MAJORITY,
                         (struct timers){ .pre_vote_interval_us = MS(28) })); /* E = R */
    CHECK_LINE("100000");
}

/* Only C receives from D.  A, B and C are a quorum of four.  The bound is 1183.3, or 2070 with
 * `active`. */
static void half_connected(enum quorum_policy policy) {
    ring_of(4, policy);
    CHECK_LINE("0 cut D > A\n0 cut D > B");
}

TEST(recovery_a_half_connected_ring_needs_a_leader) {
    half_connected(QUORUM_MAJORITY);
    SCRIPT(check_line, "1183\n"
                       "1184 => L1\n"
                       "details => recovery: some nodes have had a quorum and no fault for 1.18 s "
                       "and reach each other both ways, but nobody leads\n"
                       "99999\n");
    half_connected(QUORUM_ACTIVE);
    CHECK_LINE("2069\n2070 => L1\n99999");
}

TEST(recovery_in_a_half_connected_ring_any_leader_will_do_and_not_all_need_to_follow) {
    FOR_EACH (leader, "A wins term 1 by ABC", "D leads term 1 by BCD") {
        half_connected(QUORUM_MAJORITY);
        CHECK_LINE("100 %s until 6000\n5999", leader);
    }
}

TEST(recovery_in_a_half_connected_ring_leaders_may_change_only_until_the_bound) {
    FOR_EACH (change, "1300 B is follower in term 2", "1300 C leads term 3 by BC until 9999",
              "1401") {
        half_connected(QUORUM_MAJORITY);
        SCRIPT(check_line, "20 A wins term 1 by ABC until 100\n"
                           "100 A is follower in term 1\n"
                           "120 B leads term 2 by ABC until 1250\n"
                           "1200 B leads term 2 by ABC until 1400\n");
        if (text_equal(change, "1401"))
            CHECK_LINE("1400");
        CHECK_LINE("%s => L1\n9000", change);
    }
    EXPECT_TEXT(details, "[...]B's lease expired[...]");
}

TEST(recovery_after_any_fault_a_half_connected_ring_may_elect_again) {
    FOR_EACH (fault, "cut A C", "heal A D", "heal", "loss 1", "C stops") {
        half_connected(QUORUM_MAJORITY);
        CHECK_LINE("100 A leads term 1 by ABC until 2450\n"
                   "2400 %s\n"
                   "2450 A is follower in term 1\n"
                   "2500",
                   fault);
    }
}

TEST(recovery_is_not_required_if_no_quorum_is_fully_connected) {
    ring_of(4, QUORUM_MAJORITY);
    CHECK_LINE("0 cut A > B\n0 cut D > C\n99999");
    half_connected(QUORUM_MAJORITY);
    CHECK_LINE("1 B pauses\n99999");
}

TEST(recovery_is_not_required_if_half_connected_and_a_lease_cannot_outlast_a_lost_heartbeat) {
    start_with(config_of(4, QUORUM_MAJORITY, (struct timers){ .lease_us = MS(229) - 1 }));
    SCRIPT(check_line, "0 cut D > A\n"
                       "99999 heal\n"
                       "199999 => L1\n");
}

TEST(stability_a_follower_that_crashes_and_returns_may_not_depose_the_leader) {
    FOR_EACH (loss, "300 C wins term 2 by BC until 890", "901", "300 A is follower in term 2") {
        led_until(900);
        SCRIPT(check_line, "100 kill C\n"
                           "100 C stops\n"
                           "200 revive C\n"
                           "200 C starts in term 1, voted A, until 433\n");
        CHECK_LINE("%s => L3", loss);
    }
    SCRIPT(check_line, "details => stability: A was deposed although nothing but revivals and "
                       "kills of followers disturbed the ring\n"
                       "310 C wins term 2 by ABC\n");
}

TEST(stability_a_leader_may_raise_its_term_but_must_renew_in_time) {
    led_until(240);
    SCRIPT(check_line, "100 kill C\n"
                       "100 C stops\n"
                       "200 A wins term 1 by AB until 430\n"
                       "300 revive C\n"
                       "300 C starts in term 1, voted A, until 533\n"
                       "350 A is leader in term 2\n"
                       "400 A wins term 2 by ABC until 830\n"
                       "830\n"
                       "831 => L3\n");
}

TEST(stability_is_suspended_by_any_other_fault_until_a_fresh_heartbeat_renews_the_lease) {
    FOR_EACH (fault, "cut A B", "partition A | B C", "isolate C", "loss 5", "delay 10ms A > B",
              "drift A 500", "heal") {
        const bool lasts = !text_starts_with(fault, "drift") && !text_equal(fault, "heal");
        led_until(240);
        CHECK_LINE("230 %s\n300", fault);
        led_until(240);
        CHECK_LINE("30 %s\n200 A wins term 1 by ABC until 428\n429 => %s", fault,
                   lasts ? "" : "L3");
    }
    led_until(240);
    CHECK_LINE("100 B pauses\n300");
    led_until(240);
    SCRIPT(check_line, "30 heal\n"
                       "200 A wins term 1 by ABC until 370\n" /* Its heartbeat left at 142. */
                       "380\n");
}

TEST(stability_does_not_apply_if_the_leader_or_its_quorum_is_killed) {
    led_until(240);
    CHECK_LINE("100 kill A\n100 A stops\n400 B wins term 2 by BC");
    led_until(240);
    CHECK_LINE("100 kill B C\n100 BC stop\n240 A is follower in term 1");
}

static void five_without_b(void) {
    ring_of(5, QUORUM_MAJORITY);
    CHECK_LINE("20 A wins term 1 by ABCDE until 300\n100 kill B\n100 B stops");
}

/* Here a lease is 275. */
TEST(stability_exempts_a_second_crash_within_one_lease_until_the_next_renewal) {
    five_without_b();
    SCRIPT(check_line, "200 kill C\n"
                       "200 C stops\n"
                       "300 A is follower in term 1\n");
    five_without_b();
    SCRIPT(check_line, "200 kill C\n"
                       "200 C stops\n"
                       "220 A wins term 1 by ADE until 500\n"
                       "500 A is follower in term 1 => L3\n");
    five_without_b();
    SCRIPT(check_line, "300 A wins term 1 by ADE until 600\n"
                       "375 kill C\n"
                       "375 C stops\n"
                       "600 A is follower in term 1 => L3\n");
}

TEST(stability_exempts_a_crash_if_the_lease_is_short) {
    start_with(config_of(3, QUORUM_MAJORITY, (struct timers){ .lease_us = MS(150) }));
    SCRIPT(check_line, "20 A wins term 1 by ABC until 170\n"
                       "100 kill C\n"
                       "100 C stops\n"
                       "170 A is follower in term 1\n");
}

TEST(stability_exempts_a_crash_that_leaves_only_a_node_that_may_not_vote_yet) {
    led_until(300);
    SCRIPT(check_line, "100 kill C\n"
                       "100 C stops\n"
                       "200 revive C\n"
                       "200 C starts in term 1, voted A, until 433\n"
                       "290 A wins term 1 by AB until 510\n"
                       "340 kill B\n"
                       "340 B stops\n"
                       "510 A is follower in term 1\n");
}

TEST(stability_a_node_may_not_join_the_active_list_before_it_has_voted) {
    ring_of(3, QUORUM_ACTIVE);
    SCRIPT(check_line, "20 A wins term 1 by ABC until 400\n"
                       "30 kill B\n"
                       "30 B stops\n"
                       "30 list 2 AC\n"
                       "100 A wins term 1 by AC until 890\n"
                       "400 kill C\n"
                       "400 C stops\n"
                       "400 list 3 A\n"
                       "410 revive C\n"
                       "410 C starts in term 1, voted A, until 643\n"
                       "420 A wins term 1 until 890\n"
                       "430 list 4 AC\n"
                       "890 A is follower in term 1 => L3\n");
}
