/* Tests each rule of the election, on both sides of every time bound.  See election_fixture.h for
 * the notation.  The timers are TH 10, H 100, L 200, P 300, E 50 and D 2. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"

#include "unit/election_fixture.h"

TEST(rule_0_a_node_that_ever_voted_is_bound_for_p_after_a_restart) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower\n"
                 "0 restart\n"
                 "50 restart\n"
                 "B follower, term 3, voted A\n"
                 "50 restart => | bound 350\n"
                 "B leader, term 3\n"
                 "50 restart => | bound 350\n");
}

TEST(rule_1_a_follower_campaigns_once_it_is_free) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A follower, term 1, voted C, follows, bound 300\n"
                 "299\n"
                 "300 => campaign; pre-vote to B | no leader, answers A\n"
                 /* The third node waits 2 D longer. */
                 "C follower\n"
                 "3\n"
                 "4 => campaign; pre-vote to A | answers C\n"
                 /* No other role campaigns. */
                 "A candidate, bound 0, beat 150\n"
                 "149\n"
                 "A leader, bound 199, lease 199, beat 150\n"
                 "149\n");
}

TEST(rule_1_after_a_failed_pre_vote_nodes_ask_directly_in_turns_of_th) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A follower, tried 0\n"
                 "49\n"
                 "50 => campaign; pre-vote directly to BC | answers A\n"
                 "A follower, tried 0, bound 80\n"
                 "79\n"
                 /* Only lower-priority nodes are asked, and slow links do not change the turns. */
                 "B follower, tried 100, answers B, backoff 3\n"
                 "159\n"
                 "160 => campaign; pre-vote directly to C\n"
                 "C follower, tried 100, answers C\n"
                 "169\n"
                 "170 => campaign\n"
                 "A follower, tried 0\n"
                 "50 absent B => campaign; pre-vote directly to C | answers A\n"
                 /* After a vote, the node uses the ring again. */
                 "B follower, tried 0, answers B\n"
                 "5 A's heartbeat, direct, sent 4 => store term 1 for A; bound 305; follow A; "
                 "answer A, votes AB | tried never, answers -\n"
                 "307 => campaign; pre-vote to C | no leader, answers B\n");
}

TEST(rule_2_a_pre_vote_that_returns_with_a_quorum_elects_a_free_follower) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A follower, term 4, voted C, follows, bound 10, tried 9, answers A\n"
                 "10 A's pre-vote, votes A => drop: no-quorum\n"
                 "10 A's pre-vote, votes AC => store term 5 for A; candidate by rule 2; "
                 "bound 310; heartbeat to B | no leader, since 10, beat 110\n"
                 "A follower, term 4, voted C, bound 11, tried 9, answers A\n"
                 "10 A's pre-vote, votes ABC => drop: voted-meanwhile\n"
                 "A candidate, bound 10\n"
                 "10 A's pre-vote, votes ABC => drop: not-follower\n"
                 "A leader, bound 11, lease 11\n"
                 "10 A's pre-vote, votes ABC => drop: not-follower\n"
                 /* The last term does not wrap, and there is no second vote in it. */
                 "A follower, term max, voted C, bound 10, tried 9, answers A\n"
                 "10 A's pre-vote, votes ABC => drop: voted-meanwhile\n"
                 "A follower, term max, voted A, bound 10, tried 9, answers A\n"
                 "10 A's pre-vote, votes ABC => store term max for A; candidate by rule 2; "
                 "bound 310; heartbeat to B | since 10, beat 110\n");
    ring_of(2, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, tried 5\n"
                 "10 A's pre-vote => pass to A, votes AB | tried 10\n"
                 "A follower, tried 5, answers A\n"
                 "10 A's pre-vote, votes AB => store term 1 for A; candidate by rule 2; "
                 "bound 310; heartbeat to B | since 10, beat 110\n");
}

TEST(rule_2_a_free_node_passes_better_candidates_on_and_stays_free) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 4, voted C, bound 10, tried 9\n"
                 "10 C's pre-vote, votes AC => drop: worse\n"
                 "10 A's pre-vote => pass to C, votes AB | tried 10\n"
                 "C follower, term 4, voted C, bound 10, tried 9\n"
                 "10 A's pre-vote, votes AB => pass to A, votes ABC | tried 10\n"
                 "B candidate, bound 10\n"
                 "10 A's pre-vote => pass to C, votes AB | tried 10\n"
                 "B follower, term 4, voted C, bound 13, tried 9\n"
                 "10 A's pre-vote => drop: not-free\n"
                 "10 C's pre-vote, votes AC => drop: not-free\n"
                 "B follower, term 4, voted C, bound 8\n" /* Its own turn has come. */
                 "10 C's pre-vote, votes AC "
                 "=> drop: worse; campaign; pre-vote to C | answers B\n");
}

TEST(rule_2_a_vote_that_expires_within_a_round_does_not_stop_a_better_candidate_on_the_ring) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 4, voted C, bound 12\n"
                 "9 A's pre-vote => drop: not-free\n"
                 "10 C's pre-vote, votes AC => drop: not-free\n"
                 "10 A's pre-vote, direct => drop: not-free\n"
                 "10 A's pre-vote => pass to C, votes AB | tried 10\n"
                 "11 A's heartbeat, term 5 => pass to C\n" /* The vote still binds the node. */
                 "B candidate, bound 12\n"
                 "10 A's pre-vote => drop: not-free\n");
    assert_int_equal(elect_pre_vote_grace_us(&config, B, ROLE_FOLLOWER, B, false), 0);
}

TEST(rule_2_a_candidate_yields_only_to_a_better_one_and_is_then_not_elected) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, tried 0, answers B\n"
                 "3 C's pre-vote, votes AC => drop: worse\n"
                 "4 B's pre-vote => drop: no-quorum\n"
                 "5 A's pre-vote => pass to C, votes AB | tried 5, answers -\n"
                 "7 B's pre-vote, direct, from C, votes BC => drop: gave-way\n"
                 "8 B's pre-vote, votes ABC => drop: gave-way\n");
}

/* A higher-priority node that asks directly may be half connected, and may never win. */
TEST(rule_2_a_node_waits_e_for_a_direct_candidate_once_and_then_only_th) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower\n"
                 "0 A's pre-vote, direct => answer A, votes AB | tried 0\n"
                 "deadline => 60\n"
                 "55 A's pre-vote, direct => answer A, votes AB | tried 5\n"
                 "deadline => 65\n"
                 "65 => campaign; pre-vote directly to C | answers B\n"
                 /* No wait gets shorter. */
                 "66 A's pre-vote, direct => answer A, votes AB | answers -\n"
                 /* The ring works, so the wait is E again. */
                 "90 A's pre-vote => pass to C, votes AB | tried 90\n");
}

TEST(rule_3_a_free_node_votes_in_a_higher_term_or_asks_for_one) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, bound 10, tried 9\n"
                 "10 A's heartbeat, sent 9 => store term 1 for A; bound 310; follow A; "
                 "pass to C, votes AB | tried never\n"
                 "A follower, bound 10, tried 9\n" /* Rank does not matter here. */
                 "10 B's heartbeat, sent 9, votes BC => store term 1 for B; bound 310; "
                 "follow B; pass to B, votes ABC | tried never\n"
                 "B candidate, bound 10\n"
                 "10 A's heartbeat, term 2 => store term 2 for A; follower by rule 3; "
                 "bound 310; follow A; pass to C, votes AB | tried never\n"
                 "B follower, term 1, voted C, bound 10, tried 9\n"
                 "10 A's heartbeat => pass to C, need 2\n"
                 "B follower, term 5, voted C, bound 10, tried 9\n"
                 "10 A's heartbeat, need 3 => pass to C, need 6\n"
                 "10 ack 1\n"
                 "10 A's heartbeat, need 9 => pass to C\n" /* The higher needed term stays. */
                 "B follower, term 3, voted A, bound 10, tried 9\n"
                 "10 A's heartbeat => pass to C, need 4\n"
                 "B follower, term max, voted C, bound 10, tried 9\n"
                 "10 A's heartbeat => pass to C, need max\n");
}

TEST(rule_3_a_node_renews_its_vote_unless_the_term_is_lower) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 1, voted A, follows, bound 200\n"
                 "10 A's heartbeat, sent 9 => bound 310; pass to C, votes AB\n"
                 "B follower, term 1, voted A, follows, bound 200\n"
                 "10 A's heartbeat, term 3 "
                 "=> store term 3 for A; bound 310; follow A; pass to C, votes AB\n"
                 "B follower, term 3, voted A, follows, bound 200\n"
                 "10 A's heartbeat, term 2 => pass to C\n"
                 /* After a restart, or once its vote has ended, it follows again. */
                 "B follower, term 1, voted A, bound 200\n"
                 "10 A's heartbeat => bound 310; follow A; pass to C, votes AB\n"
                 "B follower, term 1, voted A, follows, bound 10, tried 9\n"
                 "10 A's heartbeat => bound 310; follow A; pass to C, votes AB | tried never\n");
}

TEST(rule_3_a_bound_node_passes_a_heartbeat_on_unchanged) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, voted C, bound 11, tried 9\n"
                 "10 A's heartbeat, sent 9 => pass to C\n"
                 "B candidate\n"
                 "10 A's heartbeat, term 2 => pass to C\n"
                 "B leader\n"
                 "10 A's heartbeat, term 9 => pass to C\n");
}

TEST(rule_4_a_heartbeat_that_returns_with_a_quorum_gives_a_lease_from_its_sending) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A candidate\n"
                 "10 A's heartbeat, sent 3, votes A => drop: no-quorum\n"
                 "10 A's heartbeat, sent 3, votes ABC, term 2 => drop: other-term\n"
                 "10 A's heartbeat, sent 3, votes AB => leader by rule 4; lease 203 by AB\n"
                 "A candidate, term 2\n"
                 "10 A's heartbeat, sent 3, votes ABC => drop: other-term\n"
                 "A leader, beat 150\n"
                 "110 A's heartbeat, sent 50, votes ABC => lease 250 by ABC\n"
                 "110 A's heartbeat, sent 50, votes ABC => drop: overtaken\n"
                 "110 A's heartbeat, sent 20, votes AB => drop: overtaken\n"
                 "A candidate, since 100, beat 300\n"
                 "210 A's heartbeat, sent 10, votes AB => drop: too-late\n"
                 "A candidate, since 100, beat 300\n"
                 "209 A's heartbeat, sent 10, votes AB => leader by rule 4; lease 210 by AB\n"
                 "A follower, term 1, voted A, bound 300, tried 0\n"
                 "10 A's heartbeat, sent 3, votes AB => drop: not-leading\n"
                 "10 A's heartbeat, sent 3, votes AB, need 7 => drop: not-leading\n");
}

TEST(rule_4_a_term_that_a_voter_needs_is_requested_immediately_by_the_route_that_works) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A leader, beat 150\n"
                 "110 A's heartbeat, sent 100, votes AB, need 4 => lease 300 by AB; "
                 "store term 4 for A; leader by rule 4; bound 410; heartbeat to B "
                 "| beat 210, answers A\n"
                 /* The fencing token rises only now, and the needed term is reached. */
                 "113 A's heartbeat, sent 110, votes AB, need 4, term 4 "
                 "=> lease 310 by AB | answers -\n"
                 "A leader, beat 150, lease 250\n"
                 "110 A's heartbeat, sent 20, votes AB, need 5 => drop: overtaken; "
                 "store term 5 for A; leader by rule 4; bound 410; heartbeat to B "
                 "| beat 210, answers A\n"
                 "A candidate\n"
                 "10 A's heartbeat, sent 3, need 2 => drop: no-quorum; store term 2 for A; "
                 "candidate by rule 4; bound 310; heartbeat to B | beat 110, answers A\n"
                 "A candidate, answers A\n"
                 "10 A's heartbeat, need 4 => drop: no-quorum; store term 4 for A; "
                 "candidate by rule 4; bound 310; heartbeat to B | beat 110\n"
                 "A candidate, answers A\n"
                 "10 A's heartbeat, need 4, direct => store term 4 for A; candidate by rule 4; "
                 "bound 310; heartbeat directly to BC | beat 110\n"
                 "11 A's heartbeat, need 4, direct, from B => drop: other-term\n");
}

TEST(rule_4_with_quorum_active_a_term_granted_to_another_node_cannot_be_used) {
    ring_of(3, QUORUM_ACTIVE);
    SCRIPT(step, "A candidate, term 2\n"
                 "10 A's heartbeat, votes ABC, granted 2 => drop: other-term\n"
                 "10 A's heartbeat, votes ABC, granted 2, term 2 => drop: spent-term; "
                 "store term 3 for A; candidate by rule 4; bound 310; heartbeat to B "
                 "| beat 110, answers A\n"
                 "A candidate\n"
                 "10 A's heartbeat, votes ABC, granted 0 => leader by rule 4; lease 200 by ABC\n"
                 /* The term was granted to this node. */
                 "20 A's heartbeat, votes ABC, granted 1, sent 10 => lease 210 by ABC\n"
                 "30 A's heartbeat, votes ABC, granted 2, sent 20 => drop: spent-term; "
                 "store term 3 for A; leader by rule 4; bound 330; heartbeat to B "
                 "| beat 130, answers A\n");
    /* The greater of the two terms counts, and is given as the reason. */
    SCRIPT(step,
           "A candidate\n"
           "10 A's heartbeat, votes ABC, granted 5, need 5 => [...]store term 6 for A[...]\n");
    assert_int_equal(effects.items[effects.count - 3].reason, REASON_TERM_TAKEN);
    SCRIPT(step,
           "A candidate\n"
           "10 A's heartbeat, votes ABC, granted 5, need 6 => [...]store term 6 for A[...]\n");
    assert_int_equal(effects.items[effects.count - 3].reason, REASON_TERM_NEEDED);
    SCRIPT(step,
           "A candidate\n"
           "10 A's heartbeat, votes ABC, granted 5, need 8 => [...]store term 8 for A[...]\n");
    ring_of(3, QUORUM_MAJORITY); /* where votes are enough */
    SCRIPT(step, "A candidate\n"
                 "10 A's heartbeat, votes ABC, granted 1 => leader by rule 4; lease 200 by ABC\n");
}

TEST(rule_5_a_heartbeat_leaves_every_h_and_a_late_one_only_once) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A leader\n"
                 "99\n"
                 "100 => bound 400; heartbeat to B | beat 200, answers A\n"
                 "A candidate\n"
                 "105 => bound 405; heartbeat to B | beat 205, answers A\n"
                 "A leader, bound 600, lease 500, beat 0\n"
                 "350 => bound 650; heartbeat to B | beat 450, answers A\n"
                 "A follower, term 1, voted C, bound 500, tried 0\n"
                 "400\n");
}

TEST(rule_6_a_leader_steps_down_when_its_lease_ends_and_before_anything_else) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A leader, beat 250, answers AB\n"
                 "199\n"
                 "200 => follower by rule 6 | bound 200, tried 250, answers -\n"
                 /* It campaigns no sooner than its vote would have ended. */
                 "299\n"
                 "300 => campaign; pre-vote directly to BC | answers A\n"
                 "A leader, beat 250, bound 200\n"
                 "200 => follower by rule 6; campaign; pre-vote directly to BC | answers A\n"
                 "B leader, beat 250, bound 200\n"
                 "200 => follower by rule 6\n"
                 "A leader, beat 200\n"
                 "200 => follower by rule 6 | bound 200, tried 250\n"
                 "A leader, beat 250\n"
                 "200 A's heartbeat, sent 150, votes ABC "
                 "=> follower by rule 6; drop: not-leading | bound 200, tried 250\n"
                 "A leader, beat 250\n"
                 "200 B's heartbeat, term 2, sent 190, votes BC => follower by rule 6; "
                 "store term 2 for B; bound 500; follow B; pass to B, votes ABC | tried never\n"
                 /* An elected node gives up after L. */
                 "A candidate, beat 250\n"
                 "199\n"
                 "200 => follower by rule 6 | bound 200, tried 250\n");
}

TEST(rule_7_a_node_that_does_not_acknowledge_within_th_is_skipped) {
    ring_of(4, QUORUM_MAJORITY);
    SCRIPT(step, "A follower\n"
                 "0 => campaign; pre-vote to B | answers A\n"
                 "1 ack 9\n"
                 "waiting => A's pre-vote at B until 10\n"
                 "9.999\n"
                 "10 => skip B; pass to C\n"
                 "12 ack 1, took 12 => | backoff 1\n" /* The next hop waits longer. */
                 "20 => skip C; pass to D\n"
                 "waiting => A's pre-vote at D until 40\n"
                 "21 ack 3, from D, took 1 => | backoff 0\n"
                 "40\n"
                 /* Only a timeout skips a node, not a message that arrives at the deadline. */
                 "A follower\n"
                 "0 => campaign; pre-vote to B | answers A\n"
                 "10 ack 9\n"
                 "11 ack 1, took 11 => | backoff 1\n"
                 "waiting\n");
}

/* Like the back-off of RFC 6298, 5.5. */
TEST(rule_7_an_answer_that_comes_after_the_wait_doubles_it_up_to_about_h) {
    ring_of(3, QUORUM_MAJORITY);
    config.timers.heartbeat_us = MS(160);
    SCRIPT(step, "B follower, voted C, bound 900\n"
                 "600 ack 9, took 10\n"
                 "600 ack 9, took 11 => | backoff 1\n"
                 "600 ack 9, took 20\n"
                 "600 ack 9, took 21 => | backoff 2\n"
                 "600 ack 9, took 500 => | backoff 3\n" /* Once, however late. */
                 "600 A's heartbeat => pass to C\n"
                 "waiting => A's heartbeat at C until 680\n"
                 "600 ack 9, took 500 => | backoff 4\n"
                 "600 ack 9, took 500\n"
                 "611 ack 1, took 10.001\n"
                 "611 ack 9, took 10 => | backoff 0\n");
}

TEST(rule_7_without_direct_messages_a_replaced_hop_halves_the_wait) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(step, "B follower, voted C, bound 900, backoff 2\n"
                 "600 A's heartbeat => pass to C\n"
                 "601 A's heartbeat => drop A's heartbeat: superseded; pass to C | backoff 1\n"
                 "waiting => A's heartbeat at C until 621\n"
                 "602 A's heartbeat => drop A's heartbeat: superseded; pass to C | backoff 0\n"
                 "603 A's heartbeat => drop A's heartbeat: superseded; pass to C\n");

    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, voted C, bound 900, backoff 2\n"
                 "600 A's heartbeat => pass to C\n"
                 "601 A's heartbeat => drop A's heartbeat: superseded; pass to C\n");
}

TEST(rule_7_a_message_that_no_node_accepts_returns_to_or_ends_at_its_origin) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A follower\n"
                 "0 => campaign; pre-vote to B | answers A\n"
                 "10 => skip B; pass to C\n"
                 "20 => skip C; drop: no-quorum\n"
                 "B follower, voted C, bound 100\n"
                 "0 A's heartbeat => pass to C\n"
                 "10 => skip C; pass to A\n"
                 "20 => skip A; drop: unanswered\n"
                 /* Hop 0 marks the node's own message that was never sent; a received message was
                  * sent. */
                 "30 A's pre-vote, hop 0 => drop: not-free\n");
    ring_of(3, QUORUM_NONE);
    SCRIPT(step, "A candidate, beat 0\n"
                 "0 => bound 300; heartbeat to B | beat 100, answers A\n"
                 "10 => skip B; pass to C\n"
                 "20 => skip C; leader by rule 4; lease 200 by A | answers -\n");
}

TEST(rule_7_messages_wait_in_parallel_unless_kind_and_origin_are_the_same) {
    ring_of(4, QUORUM_MAJORITY);
    SCRIPT(step, "C follower, tried 0\n"
                 "1 B's pre-vote => pass to D, votes BC | tried 1\n"
                 "2 A's pre-vote, votes AB => pass to D, votes ABC | tried 2\n"
                 "3 A's heartbeat, votes AB, sent 1 => store term 1 for A; bound 303; follow A; "
                 "pass to D, votes ABC | tried never\n"
                 /* One message times out per step, ordered by kind and origin, not by age. */
                 "20 => skip D; pass to A\n"
                 "waiting => B's pre-vote at D until 11, A's heartbeat at D until 13, A's "
                 "pre-vote at A until 30\n"
                 "20 => skip D; pass to A\n"
                 "waiting => A's heartbeat at D until 13, A's pre-vote at A until 30, B's "
                 "pre-vote at A until 30\n"
                 "deadline => 13\n"
                 "B follower, voted C, bound 100\n"
                 "0 A's heartbeat => pass to C\n"
                 "5 A's heartbeat, sent 4 => drop A's heartbeat: superseded; pass to C\n"
                 "6 ack 1\n"
                 "waiting => A's heartbeat at C until 15\n"
                 "7 ack 2\n"
                 "waiting\n"
                 "C follower, tried 0\n" /* The same holds if they arrived in the other order. */
                 "1 A's pre-vote, votes AB => pass to D, votes ABC | tried 1\n"
                 "2 B's pre-vote => pass to D, votes BC | tried 2\n"
                 "20 => skip D; pass to A\n"
                 "waiting => B's pre-vote at D until 12, A's pre-vote at A until 30\n");
}

TEST(rule_7_all_messages_of_ten_nodes_can_wait_concurrently) {
    ring_of(10, QUORUM_MAJORITY);
    config.timers.hop_timeout_us = MS(10000);
    set_state("J follower, tried 0");
    for (int i = 0; i < 27; i++) {
        struct text ignored = text_local(200);
        const char *kind = i < 9 ? "pre-vote" : "heartbeat";
        if (i == 18)
            step("900", &ignored); /* it campaigns, and then all heartbeats come again */
        step(text_temp("%d %s's %s", i < 18 ? 1 : 900, node_name(i % 9), kind), &ignored);
    }
    assert_int_equal(node.pending_hop_count, 19); /* with its own pre-vote */
}

TEST(rule_7_absent_nodes_are_skipped_immediately) {
    ring_of(4, QUORUM_MAJORITY);
    SCRIPT(step, "A follower\n"
                 "0 absent BC => campaign; pre-vote to D | answers A\n"
                 "B follower, voted C, bound 100\n"
                 "0 A's heartbeat, from D, absent C => pass to D\n"
                 "10 absent AC => skip D; drop: unanswered\n"
                 "D follower, voted B, bound 100\n"
                 "0 A's heartbeat, absent A => drop: unanswered\n");
}

TEST(rule_7_messages_follow_the_order_of_the_ring) {
    ring_of(4, QUORUM_MAJORITY);
    elect_set_ring(&config, (const uint8_t[]){ B, D, A, C }, 4);
    SCRIPT(step, "A follower\n"
                 "0 => campaign; pre-vote to C | answers A\n"
                 "10 => skip C; pass to B\n"
                 "20 => skip B; pass to D\n");
}

TEST(the_last_node_of_the_active_list_leads_in_one_step) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes += 8) {
        ring_of(nodes, QUORUM_ACTIVE);
        SCRIPT(step, "A follower\n"
                     "0 absent BCDEFGHIJ => campaign; store term 1 for A; candidate by rule 2; "
                     "bound 300; leader by rule 4; lease 200 by A | since 0, beat 100\n"
                     "100 absent BCDEFGHIJ => bound 400; lease 300 by A | beat 200\n"
                     "A follower, tried 0\n"
                     "50 absent BCDEFGHIJ => campaign; store term 1 for A; candidate by rule 2; "
                     "bound 350; leader by rule 4; lease 250 by A | since 50, beat 150\n"
                     "A follower\n" /* An empty list elects nobody. */
                     "0 absent BCDEFGHIJ, members - => campaign | answers A\n");
    }
    ring_of(3, QUORUM_NONE); /* The list need not know that the node is up. */
    SCRIPT(step, "A follower\n"
                 "0 absent ABC => campaign; [...]; lease 200 by A | since 0, beat 100\n");
}

TEST(rule_8_a_direct_message_is_answered_directly_by_a_node_that_agrees) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "C follower, bound 10\n"
                 "10 A's pre-vote, direct, from A => answer A, votes AC | tried 10\n"
                 "C follower, bound 10\n"
                 "10 B's pre-vote, direct => answer B, votes BC | tried 10\n"
                 "C follower, bound 10\n"
                 "10 A's heartbeat, direct, from A, sent 9 "
                 "=> store term 1 for A; bound 310; follow A; answer A, votes AC\n"
                 "C follower, term 4, voted B, bound 10, tried 9\n"
                 "10 A's heartbeat, direct, from A, sent 9 => answer A, need 5\n"
                 "C follower, voted B, bound 11\n"
                 "10 A's pre-vote, direct, from A => drop: not-free\n"
                 "10 A's heartbeat, direct, from A\n"
                 "A follower, bound 10, tried 9\n"
                 "10 B's pre-vote, direct, from B => drop: worse\n");
}

TEST(rule_8_direct_answers_add_up_to_an_election) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(step, "A follower, tried 0\n"
                 "50 => campaign; pre-vote directly to BCDE | answers A\n"
                 "52 A's pre-vote, direct, from D, votes AD => | answers AD\n"
                 "52 A's pre-vote, direct, from D, votes AD\n"
                 "53 A's pre-vote, direct, from B, votes AB => store term 1 for A; "
                 "candidate by rule 2; bound 353; heartbeat directly to BCDE "
                 "| since 53, beat 153, answers A\n"
                 "54 A's pre-vote, direct, from C, votes AC => drop: not-follower\n");
}

TEST(rule_8_after_a_lost_heartbeat_the_leader_asks_directly_until_all_answer) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(step, "A leader, lease 250\n"
                 "100 => bound 400; heartbeat to B | beat 200, answers A\n"
                 "101 ack 1\n"
                 "200 => bound 500; heartbeat directly to BCDE | beat 300\n"
                 "202 A's heartbeat, direct, from C, sent 200, votes AC => | answers AC\n"
                 "202 A's heartbeat, direct, from B, sent 200, votes AB "
                 "=> lease 400 by ABC | answers ABC\n"
                 "203 A's heartbeat, direct, from D, sent 200, votes AD => | answers ABCD\n"
                 "300 => bound 600; heartbeat directly to BCDE | beat 400, answers A\n");
    ring_of(3, QUORUM_MAJORITY); /* All have answered: it tries the ring as well. */
    SCRIPT(step, "A leader, answers ABC\n"
                 "100 => bound 400; heartbeat directly to BC; heartbeat to B | beat 200, "
                 "answers A\n"
                 "101 A's heartbeat, direct, from B, sent 100, votes AB "
                 "=> lease 300 by AB | answers AB\n"
                 "101 ack 1\n"
                 "103 A's heartbeat, sent 100, votes ABC => drop: overtaken | answers -\n"
                 "104 A's heartbeat, direct, from C, sent 100, votes AC\n"
                 "200 => bound 500; heartbeat to B | beat 300, answers A\n"
                 "A leader, answers AC\n" /* The leader does not wait for absent nodes. */
                 "100 absent B "
                 "=> bound 400; heartbeat directly to C; heartbeat to C | beat 200, answers A\n");
}

/* Otherwise a lease would rest on votes that were not given for it. */
TEST(rule_8_only_direct_answers_to_the_last_heartbeat_add_up) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(step, "A leader, term 3, bound 500, beat 300, lease 250, token 2, answers AB\n"
                 "210 A's heartbeat, term 3, sent 100, votes AC, direct\n"
                 "210 A's heartbeat, term 2, sent 200, votes AC, direct => drop: other-term\n"
                 "210 A's heartbeat, term 3, sent 200, votes AC => drop: no-quorum\n"
                 /* An older heartbeat counts if it has its own quorum, but the collected answers
                  * stay. */
                 "210 A's heartbeat, term 3, sent 100, votes ACD => lease 300 by ACD\n"
                 "210 A's heartbeat, term 3, sent 200, votes AC, direct "
                 "=> lease 400 by ABC | answers ABC\n"
                 "A follower, term 3, voted A, bound 500, tried 0, answers AB\n"
                 "210 A's heartbeat, term 3, sent 200, votes AC, direct => drop: not-leading\n");
}

TEST(rule_9_only_a_leader_with_a_lease_resigns) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A leader, beat 210\n"
                 "200 resign => follower by rule 6 | bound 200, tried 250\n"
                 "A candidate\n"
                 "50 resign\n"
                 "B follower, term 1, voted A, follows, bound 300\n"
                 "50 resign\n"
                 "A leader, term 2, token 1\n"
                 "50 resign => follower by rule 9; resignation to B | bound 50, tried 250, "
                 "resigned\n"
                 "53 A's resignation, term 2\n");
}

TEST(rule_9_a_resignation_ends_only_votes_for_that_leader_up_to_that_term) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 1, voted A, follows, bound 300\n"
                 "10 A's resignation => free of A; pass to C; campaign; pre-vote to C "
                 "| bound 8, no leader, answers B\n"
                 "C follower, term 1, voted A, follows, bound 300\n"
                 "10 A's resignation => free of A; pass to A | bound 8\n"
                 "C follower, term 1, voted A, follows, bound 300\n"
                 "10 A's resignation, term 4 => free of A; pass to A | bound 8\n"
                 "C follower, term 2, voted A, follows, bound 300\n"
                 "10 A's resignation => pass to A\n"
                 "C follower, term 1, voted B, follows, bound 300\n"
                 "10 A's resignation => pass to A\n"
                 "C follower, term 1, voted A, bound 9, tried 9\n"
                 "10 A's resignation => pass to A\n"
                 /* It may lead again in the last term. */
                 "C follower, term max, voted A, follows, bound 300\n"
                 "10 A's resignation, term max => pass to A\n");
}

TEST(rule_9_the_old_leader_lets_worse_candidates_pass_until_it_votes_or_campaigns) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "A follower, term 1, voted A, bound 10, tried 250, resigned\n"
                 "10 B's pre-vote, votes BC => pass to B, votes ABC\n"
                 "20 B's heartbeat, term 2, sent 18, votes BC => store term 2 for B; bound 320; "
                 "follow B; pass to B, votes ABC | tried never, not resigned\n"
                 "A follower, term 1, voted A, bound 10, tried 5, resigned\n"
                 "20 B's pre-vote, votes BC => pass to B, votes ABC | tried 20\n"
                 "A follower, term 1, voted A, bound 10, tried 250, resigned\n"
                 "300 => campaign; pre-vote directly to BC | answers A, not resigned\n");
}

/* Otherwise the heartbeat would follow the resignation and bind the nodes that were just
 * released. */
TEST(rule_9_a_resignation_replaces_a_waiting_heartbeat_of_its_term_and_nothing_else) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 1, voted A, follows, bound 300\n"
                 "10 A's heartbeat => bound 310; pass to C, votes AB\n"
                 "11 A's resignation, term 0 => pass to C\n"
                 "12 A's resignation => free of A; drop A's heartbeat: superseded; "
                 "drop A's resignation: superseded; pass to C; campaign; pre-vote to C "
                 "| bound 10, no leader, answers B\n"
                 "C follower, term 1, voted A, bound 9, tried 9\n"
                 "10 A's pre-vote, votes AB => pass to A, votes ABC | tried 10\n"
                 "11 A's resignation => pass to A\n"
                 "12 A's heartbeat, term 2, votes AB => store term 2 for A; bound 312; "
                 "follow A; pass to A, votes ABC | tried never\n");
}

/* Otherwise the node after a down node gets the pre-vote first, while it is still bound. */
TEST(past_a_silent_node_a_release_goes_ahead_of_the_candidate) {
    ring_of(4, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 1, voted A, follows, bound 300\n"
                 "12 A's resignation => free of A; pass to C; campaign; pre-vote to C "
                 "| bound 10, no leader, answers B\n"
                 "22 => skip C; pass to D\n"
                 "waiting => B's pre-vote at C until 22, A's resignation at D until 32\n");
}

TEST(with_quorum_none_the_ring_is_that_of_the_textbook) {
    ring_of(3, QUORUM_NONE);
    /* A lower-priority leader steps down, although it is bound. */
    SCRIPT(step, "B leader\n"
                 "10 A's heartbeat => follower by rule 3; pass to C\n"
                 "A leader\n"
                 "10 B's heartbeat, votes BC => pass to B\n"
                 /* One vote is enough. */
                 "A follower, bound 10, tried 9, answers A\n"
                 "10 A's pre-vote => store term 1 for A; candidate by rule 2; bound 310; "
                 "heartbeat to B | since 10, beat 110\n"
                 /* No node yields or asks directly. */
                 "B follower, tried 5, answers B\n"
                 "10 A's pre-vote => pass to C, votes AB\n"
                 "B follower, tried 0\n"
                 "52 => campaign; pre-vote to C | answers B\n"
                 "A leader, answers A\n"
                 "100 => bound 400; heartbeat to B | beat 200\n");
}

TEST(impossible_messages_change_nothing) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 1, voted C, bound 300, tried 9\n"
                 "10 D's pre-vote\n"
                 "10 A's pre-vote, from D\n"
                 "10 A's heartbeat, from B\n"
                 "10 A's postcard\n"
                 "10 ack 99\n"
                 "10 ack 0\n");
}

TEST(the_deadline_is_the_first_instant_at_which_time_has_an_effect) {
    static const struct {
        const char *state;
        int deadline_ms;
    } rows[] = {
        { "A follower", 0 },
        { "C follower", 4 },
        { "B follower, term 1, voted A, bound 300", 302 },
        { "B follower, term 1, voted A, bound 20, tried 10", 70 },
        { "A candidate", 100 },
        { "A candidate, beat 250", 200 },
        { "A leader", 100 },
        { "A leader, lease 90", 90 },
    };
    ring_of(3, QUORUM_MAJORITY);
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct input input = input_of("0");
        set_state(rows[i].state);
        assert_int_equal(elect_deadline_us(&node, &config), MS(rows[i].deadline_ms));
        for (int early = 1; early >= 0; early--) {
            input.now_us = MS(rows[i].deadline_ms) - early;
            elect_step(&node, &config, &input, &effects);
            assert_int_equal(effects.count == 0, early);
        }
    }
}

/* Returns the reason of the first message that the step sends. */
static enum reason send_reason(const char *before, const char *input) {
    struct text ignored = text_local(200);
    set_state(before);
    step(input, &ignored);
    for (int i = 1; i < effects.count; i++) { /* after the acknowledgement, or the new role */
        if (effects.items[i].kind == EFFECT_SEND)
            return (enum reason)effects.items[i].message.reason;
    }
    return REASON_COUNT;
}

TEST(a_message_carries_the_reason_for_sending_it) {
    const char *resigned = "B follower, term 1, voted B, bound 9, tried 250, resigned";
    const char *free = "B follower, term 1, voted B, bound 9, tried 250";
    const char *bound = "B follower, term 2, voted A, follows, bound 300";
    ring_of(3, QUORUM_MAJORITY);
    assert_int_equal(send_reason("A leader", "50 resign"), REASON_RESIGNED);
    assert_int_equal(send_reason(resigned, "10 C's pre-vote"), REASON_YIELDS_AFTER_RESIGNING);
    assert_int_equal(send_reason(resigned, "10 A's pre-vote"), REASON_HIGHER_PRIORITY);
    assert_int_equal(send_reason(free, "10 A's pre-vote"), REASON_HIGHER_PRIORITY);
    assert_int_equal(send_reason(free, "8 A's pre-vote"), REASON_VOTE_EXPIRING);
    assert_int_equal(send_reason(bound, "10 A's resignation, term 2"), REASON_RELEASED);
    assert_int_equal(send_reason(bound, "10 A's resignation, term 1"), REASON_NO_VOTE_TO_RELEASE);
    config.broken_rules = rule_set_with(config.broken_rules, RULE_EXTINCTION);
    assert_int_equal(send_reason(free, "10 C's pre-vote"), REASON_HIGHER_PRIORITY);
    config.broken_rules = rule_set_with(config.broken_rules, RULE_LEADER_STICKINESS);
    assert_int_equal(send_reason(bound, "10 A's pre-vote"), REASON_HIGHER_PRIORITY);
}

/* ---- `--break RULE` changes only what the rule's row describes ---- */

TEST(broken_rules_of_voting) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, term 3, voted A\n"
                 "50 restart => | bound 350\n"
                 "without stable-storage => store term 0 for nobody | bound 350\n"
                 "without wait-after-revive\n"
                 "B follower\n"
                 "50 restart\n"
                 "without stable-storage => store term 0 for nobody\n"
                 "B follower, term 1, voted C, bound 10, tried 9\n"
                 "10 A's heartbeat => pass to C, need 2\n"
                 "without vote-once => store term 1 for A; bound 310; follow A; "
                 "pass to C, votes AB | tried never\n"
                 "without higher-term => pass to C\n"
                 "B follower, term 3, voted C, bound 10, tried 9\n"
                 "10 A's heartbeat, term 2 => pass to C, need 4\n"
                 "without vote-once => pass to C, need 4\n"
                 "without term-order => store term 2 for A; bound 310; follow A; "
                 "pass to C, votes AB | tried never\n"
                 "B follower, term 5, voted A, follows, bound 200\n"
                 "10 A's heartbeat, term 3 => pass to C\n"
                 "without term-order "
                 "=> store term 3 for A; bound 310; follow A; pass to C, votes AB\n"
                 "B follower, term 5, voted C, follows, bound 200\n"
                 "10 A's heartbeat, term 9 => pass to C\n"
                 "without term-order => pass to C\n"
                 "without higher-term-when-free => pass to C, need 6\n"
                 "B follower, bound 10, tried 9\n"
                 "10 A's heartbeat => [...]bound 310[...]\n"
                 "without vote-timeout "
                 "=> store term 1 for A; bound 10; follow A; pass to C, votes AB | tried never\n"
                 "without lease-within-votes => [...]bound 110[...]\n"
                 "B follower, term 3, voted A, follows, bound 300\n"
                 "10 A's resignation, term 2 => pass to C\n"
                 "without release-term => free of A; pass to C; campaign; pre-vote to C "
                 "| bound 8, no leader, answers B\n");
}

TEST(broken_rules_of_leading) {
    ring_of(3, QUORUM_ACTIVE);
    SCRIPT(step, "A candidate, bound 10, beat 10\n"
                 "10 => bound 310; heartbeat to B | beat 110, answers A\n"
                 "without own-vote-timeout => bound 10; heartbeat to B | beat 110, answers A\n"
                 "A candidate\n"
                 "60 A's heartbeat, sent 3, votes AB => leader by rule 4; lease 203 by AB\n"
                 "without lease-from-send => leader by rule 4; lease 260 by AB\n"
                 "A candidate, term 2\n"
                 "10 A's heartbeat, votes ABC => drop: other-term\n"
                 "without reply-term => leader by rule 4; lease 200 by ABC\n"
                 "A candidate\n"
                 "10 A's heartbeat => drop: no-quorum\n"
                 "without reply-quorum => leader by rule 4; lease 200 by A\n"
                 "A candidate\n"
                 "10 A's heartbeat, votes ABC, granted 1 "
                 "=> drop: spent-term; store term 2 for A[...]\n"
                 "without granted-term => leader by rule 4; lease 200 by ABC\n"
                 "A leader, lease 90\n"
                 "10 A's heartbeat, votes ABC, granted 5, need 3 "
                 "=> drop: spent-term; store term 6[...]\n"
                 "without granted-term => lease 200 by ABC; store term 3[...]\n"
                 "A candidate, answers A\n"
                 "10 A's heartbeat, need 3 => [...]bound 310; heartbeat to B | beat 110\n"
                 "without immediate-term "
                 "=> drop: no-quorum; store term 3 for A; candidate by rule 4 | answers -\n"
                 "A candidate, beat 250\n"
                 "deadline => 200\n"
                 "200 => follower by rule 6 | bound 200, tried 250\n"
                 "without candidate-timeout\n"
                 "without release => follower by rule 6\n"
                 "A leader, answers A\n"
                 "100 => bound 400; heartbeat directly to BC | beat 200\n"
                 "without direct-messages => bound 400; heartbeat to B | beat 200\n"
                 "A leader\n"
                 "50 resign => [...] | bound 50, tried 250, resigned\n"
                 "without resigned-goes-last => [...] | bound 50, tried 250\n");
    config.broken_rules = rule_set_with(config.broken_rules, RULE_CANDIDATE_TIMEOUT);
    SCRIPT(step, "A candidate, beat 250\n"
                 "deadline => 250\n");
}

TEST(broken_rules_of_campaigning) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step, "B follower, bound 10, tried 9, answers B\n"
                 "10 C's pre-vote => drop: worse\n"
                 "without extinction => pass to C, votes BC\n"
                 "10 A's pre-vote => pass to C, votes AB | tried 10, answers -\n"
                 "without give-way => pass to C, votes AB\n"
                 "B follower, term 4, voted C, bound 13, tried 9\n"
                 "10 A's pre-vote => drop: not-free\n"
                 "without leader-stickiness => pass to C, votes AB | tried 10\n"
                 "A follower, tried 9, answers A\n"
                 "10 A's pre-vote => drop: no-quorum\n"
                 "without pre-vote-quorum => store term 1 for A; candidate by rule 2[...]\n"
                 "B follower, tried 0\n"
                 "52\n"
                 "without direct-messages => campaign; pre-vote to C | answers B\n"
                 "A follower\n"
                 "0 absent B => campaign; pre-vote to C | answers A\n"
                 "without hop-skip => campaign; pre-vote to B | answers A\n"
                 "10 => skip B; pass to C\n"
                 "without hop-skip => skip B; drop: unanswered\n");
}

TEST(a_broken_rule_changes_nothing_where_it_does_not_apply) {
    ring_of(3, QUORUM_MAJORITY);
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        config.broken_rules = rule_set_with((struct rule_set){}, rule);
        SCRIPT(step, "B follower, term 1, voted A, follows, bound 300, tried 9\n"
                     "20\n"
                     "B follower, tried 9\n"
                     "10 ack 3\n"
                     "B leader\n"
                     "20\n"
                     "B follower, term 1, voted B, bound 300, tried 0\n"
                     "10 B's heartbeat, votes AB => drop: not-leading\n");
    }
}

/* This must be the last test in the file, because it checks the coverage of the others. */
TEST(every_rule_is_broken_by_some_test) {
    tried_without = rule_set_with(tried_without, RULE_MEMBERSHIP_DELAY); /* in election_parts.c */
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        if (!rule_is_broken(tried_without, rule))
            fail_msg("none breaks %s", rule_table[rule].name);
    }
}
