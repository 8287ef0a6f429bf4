/* Tests that each safety property (S1 to S8) is reported for every kind of violation, but not for
 * the closest legal run.  See checker_fixture.h for the notation.  The liveness properties are off,
 * because hand-written runs rarely end with a leader. */
#include "core/base/macros.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/checker/common_checker.h"

#include "unit/checker_fixture.h"

static void ring_of(uint8_t nodes, enum quorum_policy policy) {
    trace_begin(config_of(nodes, policy, (struct timers){}), put_to_monitor);
    check_from_start(~LIVENESS);
}

TEST(election_safety_a_term_has_one_leader_and_each_further_one_is_reported_once) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "0 A wins term 1 until 100\n"
                       "50 A wins term 1 until 150\n"
                       "300 B wins term 1 until 400 => S1\n"
                       "details => election safety: B was granted term 1, which A had led\n"
                       "350 B wins term 1 until 450\n"
                       "600 C wins term 1 until 700 => S1 S1\n"
                       "800 A wins term 2 until 900\n");
}

TEST(election_safety_remembers_a_very_old_term) {
    ring_of(3, QUORUM_NONE);
    CHECK_LINE("0 A wins term 40 until 10");
    for (int term = 41; term <= 100; term++)
        CHECK_LINE("%d0 B wins term %d until %d5", term, term, term);
    CHECK_LINE("9000 C wins term 40 => S1");
}

TEST(election_safety_remembers_a_leader_that_has_left_the_active_list) {
    ring_of(3, QUORUM_ACTIVE);
    SCRIPT(check_line, "0 A wins term 1 by AB until 100\n"
                       "150 list 2 BC\n"
                       "300 BC vote for C in term 1 => S3\n"
                       "300 C leases term 1 by BC => S3 S1\n");
}

TEST(single_leader_leases_overlap_unless_one_has_ended_at_that_instant) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "0 A wins term 1 until 100\n"
                       "50 B wins term 2 until 50\n"
                       "99 B wins term 2 until 200 => S2\n"
                       "details => single leader: B holds a lease of term 2 while A's lease "
                       "runs for another 1.0 ms\n"
                       "200 C wins term 3 until 300\n");
}

TEST(single_leader_is_reported_once_for_each_pair_of_leases) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "0 A wins term 1 until 800\n"
                       "50 B wins term 2 until 100 => S2\n"
                       "200 B wins term 2 until 800 => S2\n"
                       "210 B wins term 2 until 810\n"
                       "220 A wins term 1 until 810\n"
                       "230 C wins term 3 until 810 => S2 S2\n");
}

TEST(single_leader_a_lease_ends_with_the_role_a_stop_or_a_start_but_not_with_a_pause) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "0 A wins term 1\n"
                       "10 A is follower in term 1\n"
                       "20 B wins term 2\n"
                       "30 B stops\n"
                       "40 C wins term 3\n"
                       "50 C starts in term 3, voted C, until 900\n"
                       "60 A wins term 4\n"
                       "70 A pauses\n"
                       "80 C wins term 5 => S2\n");
}

TEST(single_leader_a_clock_that_slows_down_makes_a_lease_longer) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "100 B wins term 2 until 200\n"
                       "150 drift B -500000\n"
                       "150 B votes for B in term 2 until 300\n"
                       "150 B leases term 2 until 250\n"
                       "240 C wins term 3 => S2\n");
}

TEST(vote_and_term_a_node_votes_for_one_leader_in_a_term) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 B votes for A in term 1\n"
                       "50 B votes for A in term 1\n"
                       "400 B votes for C in term 1 => S3\n"
                       "details => vote and term: B votes for C in term 1, in which it had voted "
                       "for A\n"
                       "410 B votes for C in term 2\n"
                       "420 A votes for A in term 2\n"
                       /* Being elected counts as a vote for oneself. */
                       "430 C is elected in term 3\n"
                       "440 C votes for A in term 3 => S3\n"
                       "450 B is elected in term 2 => S3\n");
}

TEST(vote_and_term_a_vote_counts_after_a_restart_even_if_the_node_forgot_it) {
    FOR_EACH (voted, "A", "-") {
        ring_of(3, QUORUM_MAJORITY);
        CHECK_LINE("0 B votes for A in term 1\n"
                   "10 B stops\n"
                   "20 B starts in term 1, voted %s\n"
                   "400 B votes for C in term 1 => S3",
                   voted);
    }
}

TEST(vote_and_term_a_term_never_falls) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 AB vote for A in term 4\n"
                       "0 AB vote for C in term 5\n"
                       "0 C is elected in term 5\n"
                       "10 C is follower in term 4 => S3\n"
                       "20 A votes for A in term 4 => S3\n"
                       "30 B stops\n"
                       "40 B starts in term 3, voted C => S3\n"
                       "details => vote and term: B fell from term 5 to 3\n"
                       /* Its votes from before the term fell still count. */
                       "600 B votes for C in term 4 => S3\n"
                       "650 B votes for C in term 4\n");
}

TEST(vote_and_term_granted_terms_rise_where_votes_are_counted) {
    for (enum quorum_policy policy = 0; policy < QUORUM_COUNT; policy++) {
        ring_of(5, policy);
        CHECK_LINE("0 A wins term 1 by ABC until 100\n"
                   "40 A is leader in term 7\n"
                   "50 A wins term 7 by ABC until 150\n"
                   "300 C votes for D in term 5 => S3\n"
                   "300 D wins term 5 by CDE => %s",
                   policy == QUORUM_NONE ? "" : "S3");
    }
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 5 by ABC until 100\n"
                       "300 C votes for D in term 5 => S3\n"
                       "300 D wins term 5 by CDE => S3 S1\n");
}

TEST(vote_and_term_an_old_leader_may_not_return_in_its_old_term) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line,
           "0 A wins term 1 by AB until 100\n"
           "100 A is follower in term 1\n"
           "300 C wins term 2 by BC until 400\n"
           "600 AB vote for A in term 1 => S3\n"
           "600 A leases term 1 by AB => S3\n"
           "details => vote and term: A was granted term 1 after C was granted term 2\n");
}

TEST(vote_and_term_a_renewal_at_the_very_end_of_a_lease_is_a_new_grant) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by AB until 100, bound 300\n"
                       "60 C wins term 2 until 70 => S4 S2 S5\n"
                       "99 A leases term 1 by AB until 100\n"
                       "100 A leases term 1 by AB until 200 => S3\n");
}

TEST(quorum_certificate_a_lease_rests_on_votes_that_were_given_to_its_node_in_its_term) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(check_line,
           "0 A wins term 1 by ABC until 100, bound 900\n"
           "10 D votes for E in term 1\n"
           "20 A leases term 1 by ABD => S4\n"
           "30 E votes for A in term 1\n"
           "40 A leases term 1 by ABCE, list 0\n" /* There is no list. */
           "50 AC vote for A in term 2 until 900\n"
           "60 A leases term 2 by ABC => S4\n"
           "details => quorum certificate: A's lease of term 2 counts a vote that B never gave "
           "for it\n");
}

TEST(quorum_certificate_half_of_the_nodes_are_too_few) {
    ring_of(4, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by ABC until 100, bound 900\n"
                       "20 A leases term 1 by AB => S4\n"
                       "details => quorum certificate: A's lease of term 1 rests on 2 votes (A B); "
                       "a quorum takes 3\n");
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 7 until 100 => S4 S5\n"
                       "details => quorum certificate: A's lease of term 7 rests on 1 vote (A); "
                       "a quorum takes 2 "
                       "| lease within votes: A's lease runs for another 100 ms, but only the "
                       "votes of A last as long\n");
}

TEST(quorum_certificate_with_quorum_active_the_current_list_counts) {
    ring_of(4, QUORUM_ACTIVE);
    SCRIPT(check_line,
           "0 A wins term 1 by ABC until 100, bound 900\n"
           "10 list 2 ABC\n"
           "20 A leases term 1 by AB\n"
           "25 A leases term 1 by AB, list 1 => S4\n"
           "details => quorum certificate: A's lease was counted by membership version 1, but the "
           "membership is at version 2\n"
           "30 list 3 CD\n"
           "40 A leases term 1 by AB => S4 S5\n"
           "50 list 4 -\n"
           "60 A leases term 1 by ABC => S4\n");
}

TEST(quorum_certificate_a_lease_that_is_restated_for_a_new_clock_rate_is_no_new_grant) {
    ring_of(4, QUORUM_ACTIVE);
    SCRIPT(check_line, "0 A wins term 1 by ABC until 100, bound 900\n"
                       "10 list 2 AD\n"
                       "20 drift A 5000\n"
                       "20 A votes for A in term 1 until 899\n"
                       "20 A leases term 1 by ABC until 99, list 1\n"
                       "30 A leases term 1 by ABC until 110 => S4 S5\n");
}

TEST(lease_within_votes_votes_last_at_least_as_long_as_the_lease) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by AB until 100, bound 100\n"
                       "10 A votes for A in term 1\n"
                       "20 A leases term 1 by AB until 101 => S5\n"
                       "details => lease within votes: A's lease runs for another 81 ms, but "
                       "only the votes of A last as long\n");
}

TEST(lease_within_votes_is_reported_once_when_too_few_votes_are_left) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by ABCD until 100\n"
                       "50 B votes for E in term 2\n"
                       "50 C votes for E in term 2 => S5\n"
                       "60 CDE vote for E in term 2\n");
}

TEST(lease_within_votes_a_vote_ends_with_a_new_vote_a_release_or_a_restart_without_wait) {
    FOR_EACH (end, "B votes for C in term 2", "A votes for C in term 2", "B releases A in term 1",
              "B starts in term 1, voted A") {
        for (int ms = 99; ms <= 100; ms++) {
            ring_of(3, QUORUM_MAJORITY);
            SCRIPT(check_line, "0 A wins term 1 by ABC until 100\n"
                               "10 C releases A in term 1\n"
                               "20 B stops\n"
                               "30 B starts in term 1, voted A, until 230\n");
            CHECK_LINE("%d %s => %s", ms, end, ms < 100 ? "S5" : "");
        }
    }
}

TEST(lease_within_votes_votes_may_end_once_the_leader_has_resigned) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by ABC until 100\n"
                       "50 A resigns in term 1\n"
                       "51 BC release A in term 1\n"
                       "60 B wins term 2 by BC\n");
}

TEST(lease_within_votes_with_quorum_active_votes_count_by_the_list_of_the_grant) {
    ring_of(4, QUORUM_ACTIVE);
    SCRIPT(check_line, "0 A wins term 1 by ABC until 100\n"
                       "10 list 2 ABD\n"
                       "20 D votes for D in term 2\n"
                       "30 C votes for D in term 2 => S5\n");
}

TEST(quorum_certificate_and_lease_within_votes_are_not_checked_with_quorum_none) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "0 A leases term 1 by -\n"
                       "10 A votes for B in term 2\n");
}

TEST(lease_within_votes_a_new_clock_rate_is_checked_once_vote_and_lease_are_both_restated) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by AB until 100, bound 110\n"
                       "0 drift A 500000\n"
                       "0 A votes for A in term 1 until 73\n"
                       "0 A leases term 1 by AB until 66\n"
                       "1 drift B 900000\n"
                       "1 B votes for A in term 1 until 58\n"
                       "2 C campaigns => S5\n");
}

TEST(known_leader_a_node_follows_only_a_leader_that_has_sent_a_heartbeat_in_that_term) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A sends pre-vote to B\n"
                       "0 B follows A in term 1 => S6\n"
                       "details => known leader: B acknowledges A in term 1, in which it sent no "
                       "heartbeat\n"
                       "1 B sends A's heartbeat to C => S6\n"
                       "1 C follows A in term 1 => S6\n"
                       "2 A sends heartbeat to B\n"
                       "3 B follows A in term 1\n"
                       "3 B sends A's heartbeat to C\n"
                       "4 B follows A in term 2 => S6\n"
                       "4 B follows C in term 1 => S6\n"
                       "4 B sends A's heartbeat to C, term 2 => S6\n");
}

TEST(known_leader_remembers_the_last_64_terms) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A sends heartbeat to B, term 1\n"
                       "1 A sends heartbeat to B, term 64\n"
                       "2 B follows A in term 1\n"
                       "3 A sends heartbeat to B, term 65\n"
                       "4 B follows A in term 1 => S6\n"
                       "4 B follows A in term 64\n"
                       /* An older heartbeat may still be in flight, but is not remembered. */
                       "5 B sends A's heartbeat to C, term 1\n"
                       "5 A sends heartbeat to B, term 1\n"
                       "6 B follows A in term 1 => S6\n"
                       "7 A sends heartbeat to B, term 129\n"
                       "8 B follows A in term 129\n"
                       "8 B follows A in term 65 => S6\n");
}

static void started_ring(void) {
    ring_of(3, QUORUM_MAJORITY);
    CHECK_LINE("0 ABC start");
}

TEST(channel_a_message_ends_once_after_it_was_sent_and_on_its_own_link) {
    started_ring();
    CHECK_LINE("0 A sends #7 to B"); /* in an earlier run, which must leave nothing behind */
    started_ring();
    SCRIPT(check_line, "1 B gets #7 from A => S7\n"
                       "details => channel: message 7 from A to B was delivered, but is not in "
                       "flight: never sent, or already ended\n"
                       "1 B gets #0 from A => S7\n"
                       "2 A sends #1 to B\n"
                       "2 A sends #2 to B, copy 1\n"
                       "2 A sends #3 to B\n"
                       "3 B gets #1 from A\n"
                       "3 B gets #1 from A => S7\n"
                       "3 B drops #2 from A, reason loss\n"
                       "3 B gets #2 from A => S7\n"
                       "3 B drops #2 from A, reason loss => S7\n"
                       "3 B gets #3 from A\n"
                       "4 A sends #4 to B, copy 3\n"
                       "5 B gets #4 from A\n"
                       "6 A sends #5 to B\n"
                       "7 C gets #5 from A => S7\n"
                       "details => channel: message 5 from A to C was sent on another link\n");
}

TEST(channel_ids_rise) {
    started_ring();
    SCRIPT(check_line, "0 A sends #5 to B\n"
                       "1 A sends #5 to B => S7\n"
                       "details => channel: message 5 from A to B has an id that is not above all "
                       "earlier ones\n"
                       "1 B sends #4 to C => S7\n"
                       "1 B sends #100 to C\n");
}

TEST(channel_only_a_reordered_message_may_be_overtaken_on_its_link) {
    started_ring();
    SCRIPT(check_line, "0 A sends #1 to B\n"
                       "0 A sends #2 to B, reordered\n"
                       "0 A sends #3 to B\n"
                       "0 A sends #4 to B\n"
                       "0 C sends #5 to B\n"
                       "0 B sends #6 to A\n"
                       "1 A gets #6 from B\n"
                       "1 B gets #5 from C\n"
                       "1 B gets #3 from A\n"
                       "2 B gets #2 from A\n"
                       "3 B gets #4 from A\n"
                       "4 B gets #1 from A => S7\n"
                       "details => channel: message 1 from A to B was overtaken on its link\n"
                       "5 C sends #7 to A\n"
                       "5 C sends #8 to A\n"
                       "6 A gets #8 from C\n"
                       "6 A gets #7 from C => S7\n");
}

TEST(channel_nothing_arrives_across_a_cut) {
    static const char *const rows[][3] = {
        /* command, from A to B, from B to A */
        { "cut A B", "S7", "S7" },           { "cut A > B", "S7", "" },
        { "cut B > A", "", "S7" },           { "cut A C", "", "" },
        { "isolate A", "S7", "S7" },         { "isolate C", "", "" },
        { "partition A | B C", "S7", "S7" }, { "partition A B | C", "", "" },
        { "partition C", "", "" },
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        started_ring();
        CHECK_LINE("0 %s\n"
                   "1 A sends #1 to B\n"
                   "1 B sends #2 to A\n"
                   "2 B gets #1 from A => %s\n"
                   "2 A gets #2 from B => %s",
                   rows[i][0], rows[i][1], rows[i][2]);
    }
}

TEST(channel_a_cut_loses_only_the_messages_that_are_on_the_link) {
    started_ring();
    SCRIPT(check_line, "0 A sends #1 to B\n"
                       "1 cut A B\n"
                       "1 A sends #2 to B\n"
                       "1 cut A > B\n"
                       "2 heal A B\n"
                       "2 A sends #3 to B\n"
                       "3 B gets #1 from A => S7\n"
                       "details => channel: message 1 from A to B was delivered although its link "
                       "was cut since it was sent\n"
                       "3 B gets #2 from A\n"
                       "3 B gets #3 from A\n");
}

TEST(channel_nothing_arrives_at_a_node_that_does_not_run) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line,
           "0 AB start\n"
           "0 A sends #1 to B\n"
           "0 A sends #2 to B\n"
           "0 A sends #3 to C\n"
           "1 C gets #3 from A => S7\n"
           "1 B stops\n"
           "2 B gets #1 from A => S7\n"
           "details => channel: message 1 from A to B was delivered to a node that is down\n"
           "3 B starts\n"
           "4 B gets #2 from A\n");
}

TEST(channel_a_node_may_drop_a_message_that_has_arrived_but_the_channel_may_not) {
    started_ring();
    CHECK_LINE("0 A sends to B\n1 B gets from A");
    for (const struct drop_reason_info *row = drop_table; row < drop_table + DROP_COUNT; row++) {
        CHECK_LINE("2 B drops from A, reason %s => %s", row->name, row->arrived ? "" : "S7");
    }
}

TEST(channel_reports_a_full_table_and_loses_nothing) {
    started_ring();
    for (int i = 1; i <= IN_FLIGHT_MAX; i++)
        CHECK_LINE("0 A sends #%d to B", 3 * i);
    SCRIPT(check_line, "0 A sends to B => S7\n"
                       "details => channel: message 24577 from A to B is one more in flight than "
                       "can be checked\n");
    for (int i = 2; i <= IN_FLIGHT_MAX; i += 2)
        CHECK_LINE("1 B drops #%d from A, reason loss", 3 * i);
    for (int i = 1; i <= IN_FLIGHT_MAX; i += 2)
        CHECK_LINE("2 B gets #%d from A", 3 * i);
    assert_int_equal(monitor.channel.in_flight_count, 0);
    CHECK_LINE("3 A sends to B");
}

TEST(fencing_the_fence_lets_no_lower_token_pass) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line, "0 A wins term 1 by AC until 100\n"
                       "10 A writes in term 1\n"
                       "300 B wins term 3 by BC\n"
                       "310 B writes in term 3\n"
                       "311 A passes in term 1\n"
                       "312 B passes in term 3\n"
                       "313 A bounces in term 1\n"
                       "314 B passes in term 3\n"
                       "315 A passes in term 1 => S8\n"
                       "details => fencing: a write with fencing token 1 was accepted after one "
                       "with 3\n"
                       /* A write must not carry a token that its node never had. */
                       "316 A bounces in term 3 => S8\n"
                       "details => fencing: A's write shows fencing token 3, with which it never "
                       "wrote\n"
                       "317 C bounces in term 3 => S8\n");
}

TEST(fencing_two_leaders_share_a_token_only_with_quorum_none) {
    for (enum quorum_policy policy = 0; policy < QUORUM_COUNT; policy++) {
        ring_of(3, policy);
        CHECK_LINE("0 A wins term 1 by AC until 100\n"
                   "10 A writes in term 1\n"
                   "300 B wins term 1 by BC => [...]S1[...]\n"
                   "310 B writes in term 1\n"
                   "311 B passes in term 1\n"
                   "312 B passes in term 1\n"
                   "313 A passes in term 1 => %s\n"
                   "314 B passes in term 1",
                   policy == QUORUM_NONE ? "" : "S8");
        if (policy != QUORUM_NONE)
            EXPECT_TEXT(details, "[...]accepted after one with 1 of B");
    }
}

TEST(fencing_a_refused_write_does_not_raise_the_fence) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(check_line, "0 A wins term 9 until 100\n"
                       "10 A writes in term 9\n"
                       "300 B wins term 3\n"
                       "310 B writes in term 3\n"
                       "311 A bounces in term 9\n"
                       "312 B passes in term 3\n");
}

TEST(fencing_a_leader_writes_under_the_term_of_its_lease_and_only_while_that_runs) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check_line,
           "0 A wins term 1 by AB until 100\n"
           "10 A is leader in term 4\n"
           "20 A writes in term 1\n"
           "30 A writes in term 4 => S8\n"
           "details => fencing: A writes with fencing token 4, but its lease is of term "
           "1\n"
           "40 A wins term 4 by AB until 140\n"
           "139 A writes in term 4\n"
           "140 A writes in term 4 => S8\n"
           "details => fencing: A writes with fencing token 4 without a lease\n"
           "140 B writes in term 0 => S8\n");
}
