/* Goal: whom the ring fails asks everybody directly, answers add up to a quorum, and only
 * those to the last token count; candidates give way to better ones.
 * Method: tables and short sequences.  TH 10, H 100, L 200, P 300, E 50, D 2 ms. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "election_steps.h"

#define ALL_ASKED(word)                                                                            \
    "send B " word " direct · send C " word " direct · send D " word " direct · send E " word      \
    " direct"

/* ---- rule 1: standing again -------------------------------------------------------- */

static void who_stands_again_asks_directly_in_turns_of_th(void **state) {
    const struct elect_config three = rig_config(3, QUORUM_MAJORITY);
    const struct rig_rule rows[] = {
        { "the first time round the ring, node 2 after 2 D", 'C', "F t1 vA p100 s-", rig_time(104),
          "F t1 vA p100 s104 aC wEC>A@114", "stand t1 · send A ELECTION C {C} h1" },
        { "again: not before E and 2 TH", 'C', "F t1 vA p0 s100 aC", rig_time(169),
          "F t1 vA p0 s100 aC", "" },
        { "then it stands; nobody better is asked, and nobody else is left", 'C',
          "F t1 vA p0 s100 aC", rig_time(170), "F t1 vA p0 s170 aC", "stand t1" },
        { "the best asks everybody at once, and nobody acknowledges", 'A', "F t1 vA p0 s100 aA",
          rig_time(150), "F t1 vA p0 s150 aA",
          "stand t1 · send B ELECTION A {A} direct · send C ELECTION A {A} direct" },
        { "slow links change no turn: not before", 'B', "F t1 vA p0 s100 aB x3", rig_time(159),
          "F t1 vA p0 s100 aB x3", "" },
        { "nor later", 'B', "F t1 vA p0 s100 aB x3", rig_time(160), "F t1 vA p0 s160 aB x3",
          "stand t1 · send C ELECTION B {B} direct" },
        { "also when it was another that stood in vain", 'B', "F t1 vA p0 s100", rig_time(160),
          "F t1 vA p0 s160 aB", "stand t1 · send C ELECTION B {B} direct" },
    };
    CHECK_ROWS(&three, rows);
}

static void whoever_signs_has_not_stood_and_begins_with_the_ring(void **state) {
    begin(3, 'B', "F t0 v- p0 s0 aB");
    step(rig_direct(rig_leader(5, 'A', 'A', 1, 4, "A", 0)),
         "persist t1 vA · sign vA t1 p305 · follow A t1 · send A LEADER A t1 s4 n0 {AB} direct",
         "F t1 vA p305 s- f");
    step(rig_time(307), "stand t1 · send C ELECTION B {B} h1", "F t1 vA p305 s307 aB wEB>C@317");
}

static void only_the_living_are_asked_and_who_is_alone_elects_itself(void **state) {
    begin(3, 'A', "F t0 v- p0 s0");
    step(with_absent(rig_time(50), "B"), "stand t0 · send C ELECTION A {A} direct",
         "F t0 v- p0 s50 aA");
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes += 8) {
        begin(nodes, 'A', "F t0 v- p0 s0");
        config.policy = QUORUM_ACTIVE;
        struct input input = rig_time(50);
        input.roster = (struct roster){ .members = set_of(0),
                                        .absent = set_without(set_all(nodes), 0),
                                        .version = 2 };
        step(input,
             "stand t0 · persist t1 vA · role elected t1 r2 · sign vA t1 p350 · "
             "role leader t1 r4 · lease t1 l250 {A}",
             "L t1 vA p350 s50 e50 b150 l250/1");
    }
}

/* ---- who takes a direct token ---------------------------------------------------------- */

static void a_direct_token_is_answered_to_its_origin_without_acknowledgement(void **state) {
    const struct elect_config three = rig_config(3, QUORUM_MAJORITY);
    const struct rig_rule rows[] = {
        { "a candidate is signed for", 'C', "F t0 v- p10 s-",
          rig_direct(rig_election(10, 'A', 'A', "A")), "F t0 v- p10 s10",
          "send A ELECTION A {AC} direct" },
        { "whoever it is", 'C', "F t0 v- p10 s-", rig_direct(rig_election(10, 'B', 'B', "B")),
          "F t0 v- p10 s10", "send B ELECTION B {BC} direct" },
        { "not by who is bound", 'C', "F t0 vB p11 s-", rig_direct(rig_election(10, 'A', 'A', "A")),
          "F t0 vB p11 s-", "drop ELECTION A not-free" },
        { "nor by who is better", 'A', "F t0 v- p10 s9",
          rig_direct(rig_election(10, 'B', 'B', "B")), "F t0 v- p10 s9", "drop ELECTION B worse" },
        { "a leader is signed for", 'C', "F t0 v- p10 s-",
          rig_direct(rig_leader(10, 'A', 'A', 1, 9, "A", 0)), "F t1 vA p310 s- f",
          "persist t1 vA · sign vA t1 p310 · follow A t1 · send A LEADER A t1 s9 n0 {AC} direct" },
        { "who is bound to another has nothing to answer", 'C', "F t0 vB p11 s-",
          rig_direct(rig_leader(10, 'A', 'A', 1, 9, "A", 0)), "F t0 vB p11 s-", "" },
        { "and who is free says which term it needs", 'C', "F t4 vB p10 s9",
          rig_direct(rig_leader(10, 'A', 'A', 1, 9, "A", 0)), "F t4 vB p10 s9",
          "send A LEADER A t1 s9 n5 {A} direct" },
    };
    CHECK_ROWS(&three, rows);
}

/* ---- rule 2: the answers to a candidate ------------------------------------------------- */

static void direct_answers_add_up_to_an_election(void **state) {
    begin(5, 'A', "F t0 v- p0 s0");
    step(rig_time(50), "stand t0 · " ALL_ASKED("ELECTION A {A}"), "F t0 v- p0 s50 aA");
    step(rig_direct(rig_election(52, 'D', 'A', "AD")), "", "F t0 v- p0 s50 aAD");
    step(rig_direct(rig_election(52, 'D', 'A', "AD")), "", "F t0 v- p0 s50 aAD"); /* doubled */
    /* The ring has failed: its LEADER token goes directly, too, and its answers count anew. */
    step(rig_direct(rig_election(53, 'B', 'A', "AB")),
         "persist t1 vA · role elected t1 r2 · sign vA t1 p353 · " ALL_ASKED(
             "LEADER A t1 s53 n0 {A}"),
         "E t1 vA p353 s50 e53 b153 aA");
    step(rig_direct(rig_election(54, 'C', 'A', "AC")), "drop ELECTION A not-follower",
         "E t1 vA p353 s50 e53 b153 aA");
}

static void who_gave_way_is_not_elected_by_answers_that_come_later(void **state) {
    begin(3, 'B', "F t0 v- p0 s0 aB");
    step(rig_election(5, 'A', 'A', "A"), "send A HOPACK A h7 · send C ELECTION A {AB} h1",
         "F t0 v- p0 s5 wEA>C@15");
    step(rig_hopack(6, 'C', 1), "", "F t0 v- p0 s5");
    step(rig_direct(rig_election(7, 'C', 'B', "BC")), "drop ELECTION B gave-way", "F t0 v- p0 s5");
    step(rig_election(8, 'A', 'B', "ABC"), "send A HOPACK B h7 · drop ELECTION B gave-way",
         "F t0 v- p0 s5");
}

static void a_worse_candidate_and_the_own_token_are_no_reason_to_give_way(void **state) {
    begin(3, 'B', "F t0 v- p0 s0 aB");
    step(rig_election(5, 'A', 'C', "AC"), "send A HOPACK C h7 · drop ELECTION C worse",
         "F t0 v- p0 s0 aB");
    step(rig_election(6, 'A', 'B', "B"), "send A HOPACK B h7 · drop ELECTION B no-quorum",
         "F t0 v- p0 s0 aB");
}

/* A better node that asks directly may be half connected, and stand in vain for ever. */
static void who_gives_way_waits_e_once_and_then_only_th(void **state) {
    begin(3, 'B', "F t0 v- p0 s-");
    step(rig_direct(rig_election(0, 'A', 'A', "A")), "send A ELECTION A {AB} direct",
         "F t0 v- p0 s0"); /* E and its turn: until 60 */
    assert_int_equal(elect_deadline(&self, &config), MS(60));
    step(rig_direct(rig_election(55, 'A', 'A', "A")), "send A ELECTION A {AB} direct",
         "F t0 v- p0 s5");
    assert_int_equal(elect_deadline(&self, &config), MS(65)); /* TH later */
    step(rig_time(65), "stand t0 · send C ELECTION B {B} direct", "F t0 v- p0 s65 aB");
    /* It never shortens a wait. */
    step(rig_direct(rig_election(66, 'A', 'A', "A")), "send A ELECTION A {AB} direct",
         "F t0 v- p0 s65");
    /* Round the ring a better one comes only if it has not stood in vain: E. */
    step(rig_election(90, 'A', 'A', "A"), "send A HOPACK A h7 · send C ELECTION A {AB} h1",
         "F t0 v- p0 s90 wEA>C@100");
}

/* ---- rules 4 and 5: the answers to a leader ------------------------------------------------- */

static void a_heartbeat_that_did_not_come_home_is_followed_by_a_direct_one(void **state) {
    begin(5, 'A', "L t1 vA p300 s0 e0 b100 l200/1");
    /* The last one came home: round the ring. */
    step(rig_time(100), "sign vA t1 p400 · send B LEADER A t1 s100 n0 {A} h1",
         "L t1 vA p400 s0 e0 b200 l200/1 aA wLA>B@110");
    step(rig_hopack(101, 'B', 1), "", "L t1 vA p400 s0 e0 b200 l200/1 aA");
    self.lease_us = MS(250);
    /* This one did not. */
    step(rig_time(200), "sign vA t1 p500 · " ALL_ASKED("LEADER A t1 s200 n0 {A}"),
         "L t1 vA p500 s0 e0 b300 l250/1 aA");
    step(rig_direct(rig_leader(202, 'C', 'A', 1, 200, "AC", 0)), "",
         "L t1 vA p500 s0 e0 b300 l250/1 aAC");
    step(rig_direct(rig_leader(202, 'B', 'A', 1, 200, "AB", 0)), "lease t1 l400 {ABC}",
         "L t1 vA p500 s0 e0 b300 l400/1 aABC");
    step(rig_direct(rig_leader(203, 'D', 'A', 1, 200, "AD", 0)), "",
         "L t1 vA p500 s0 e0 b300 l400/1 aABCD");
    /* One is missing still: only directly. */
    step(rig_time(300), "sign vA t1 p600 · " ALL_ASKED("LEADER A t1 s300 n0 {A}"),
         "L t1 vA p600 s0 e0 b400 l400/1 aA");
}

static void once_all_have_answered_the_ring_is_tried_again(void **state) {
    begin(3, 'A', "L t1 vA p300 s0 e0 b100 l200/1 aABC");
    step(rig_time(100),
         "sign vA t1 p400 · send B LEADER A t1 s100 n0 {A} direct · "
         "send C LEADER A t1 s100 n0 {A} direct · send B LEADER A t1 s100 n0 {A} h1",
         "L t1 vA p400 s0 e0 b200 l200/1 aA wLA>B@110");
    step(rig_direct(rig_leader(101, 'B', 'A', 1, 100, "AB", 0)), "lease t1 l300 {AB}",
         "L t1 vA p400 s0 e0 b200 l300/1 aAB wLA>B@110");
    step(rig_hopack(101, 'B', 1), "", "L t1 vA p400 s0 e0 b200 l300/1 aAB");
    /* It is home: the ring is whole, and direct tokens end. */
    step(rig_leader(103, 'C', 'A', 1, 100, "ABC", 0),
         "send C HOPACK A h7 · drop LEADER A overtaken", "L t1 vA p400 s0 e0 b200 l300/1");
    step(rig_direct(rig_leader(104, 'C', 'A', 1, 100, "AC", 0)), "",
         "L t1 vA p400 s0 e0 b200 l300/1"); /* too late to matter */
    step(rig_time(200), "sign vA t1 p500 · send B LEADER A t1 s200 n0 {A} h2",
         "L t1 vA p500 s0 e0 b300 l300/1 aA wLA>B@210");
    /* The absent are not waited for. */
    begin(3, 'A', "L t1 vA p300 s0 e0 b100 l200/1 aAC");
    step(with_absent(rig_time(100), "B"),
         "sign vA t1 p400 · send C LEADER A t1 s100 n0 {A} direct · "
         "send C LEADER A t1 s100 n0 {A} h1",
         "L t1 vA p400 s0 e0 b200 l200/1 aA wLA>C@110");
}

/* Otherwise a lease would rest on signatures that nobody gave for it. */
static void answers_to_an_older_token_or_in_another_term_are_not_added(void **state) {
    const struct elect_config five = rig_config(5, QUORUM_MAJORITY);
    const char before[] = "L t3 vA p500 s0 e0 b300 l250/2 aAB"; /* sent at 200 in term 3 */
    const struct rig_rule rows[] = {
        { "the third signature for the last token renews", 'A', before,
          rig_direct(rig_leader(210, 'C', 'A', 3, 200, "AC", 0)),
          "L t3 vA p500 s0 e0 b300 l400/3 aABC", "lease t3 l400 {ABC}" },
        { "one for an older token does not", 'A', before,
          rig_direct(rig_leader(210, 'C', 'A', 3, 100, "AC", 0)), before, "" },
        { "nor one of the same instant in the term before", 'A', before,
          rig_direct(rig_leader(210, 'C', 'A', 2, 200, "AC", 0)), before,
          "drop LEADER A other-term" },
        { "what went round the ring counts by itself", 'A', before,
          rig_leader(210, 'E', 'A', 3, 200, "AC", 0), before,
          "send E HOPACK A h7 · drop LEADER A no-quorum" },
        { "an older token with a quorum of its own counts, and the ring has failed still", 'A',
          before, rig_leader(210, 'E', 'A', 3, 100, "ACD", 0), "L t3 vA p500 s0 e0 b300 l300/3 aAB",
          "send E HOPACK A h7 · lease t3 l300 {ACD}" },
        { "a follower adds nothing", 'A', "F t3 vA p500 s0 aAB",
          rig_direct(rig_leader(210, 'C', 'A', 3, 200, "AC", 0)), "F t3 vA p500 s0 aAB",
          "drop LEADER A not-leading" },
    };
    CHECK_ROWS(&five, rows);
}

static void a_higher_term_is_announced_at_once_in_the_way_that_works(void **state) {
    const struct elect_config three = rig_config(3, QUORUM_MAJORITY);
    const struct rig_rule rows[] = {
        { "asked for round the ring: round the ring", 'A', "E t1 vA p300 s0 e0 b100 aA",
          rig_leader(10, 'C', 'A', 1, 0, "A", 4), "E t4 vA p310 s0 e0 b110 aA wLA>B@20",
          "send C HOPACK A h7 · drop LEADER A no-quorum · persist t4 vA · role elected t4 r4 · "
          "sign vA t4 p310 · send B LEADER A t4 s10 n0 {A} h1" },
        { "asked for directly: directly, and nothing of the old term counts", 'A',
          "E t1 vA p300 s0 e0 b100 aA", rig_direct(rig_leader(10, 'C', 'A', 1, 0, "A", 4)),
          "E t4 vA p310 s0 e0 b110 aA",
          "persist t4 vA · role elected t4 r4 · sign vA t4 p310 · "
          "send B LEADER A t4 s10 n0 {A} direct · send C LEADER A t4 s10 n0 {A} direct" },
        { "a need that is met already is none", 'A', "E t4 vA p310 s0 e0 b110 aA",
          rig_direct(rig_leader(11, 'B', 'A', 1, 0, "A", 4)), "E t4 vA p310 s0 e0 b110 aA",
          "drop LEADER A other-term" },
    };
    CHECK_ROWS(&three, rows);
}

/* ---- the textbook's ring --------------------------------------------------------------------- */

static void with_policy_none_nobody_asks_directly_or_gives_way(void **state) {
    const struct elect_config none = rig_config(3, QUORUM_NONE);
    const struct rig_rule rows[] = {
        { "standing again is as the first time", 'B', "F t0 v- p0 s0", rig_time(52),
          "F t0 v- p0 s52 aB wEB>C@62", "stand t0 · send C ELECTION B {B} h1" },
        { "a better candidate is no reason to wait", 'B', "F t0 v- p0 s5 aB",
          rig_election(10, 'A', 'A', "A"), "F t0 v- p0 s5 aB wEA>C@20",
          "send A HOPACK A h7 · send C ELECTION A {AB} h1" },
        { "after a lost heartbeat the next goes round the ring", 'A',
          "L t1 vA p300 s0 e0 b100 l200/1 aA", rig_time(100),
          "L t1 vA p400 s0 e0 b200 l200/1 aA wLA>B@110",
          "sign vA t1 p400 · send B LEADER A t1 s100 n0 {A} h1" },
    };
    CHECK_ROWS(&none, rows);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(who_stands_again_asks_directly_in_turns_of_th),
        cmocka_unit_test(whoever_signs_has_not_stood_and_begins_with_the_ring),
        cmocka_unit_test(only_the_living_are_asked_and_who_is_alone_elects_itself),
        cmocka_unit_test(a_direct_token_is_answered_to_its_origin_without_acknowledgement),
        cmocka_unit_test(direct_answers_add_up_to_an_election),
        cmocka_unit_test(who_gave_way_is_not_elected_by_answers_that_come_later),
        cmocka_unit_test(a_worse_candidate_and_the_own_token_are_no_reason_to_give_way),
        cmocka_unit_test(who_gives_way_waits_e_once_and_then_only_th),
        cmocka_unit_test(a_heartbeat_that_did_not_come_home_is_followed_by_a_direct_one),
        cmocka_unit_test(once_all_have_answered_the_ring_is_tried_again),
        cmocka_unit_test(answers_to_an_older_token_or_in_another_term_are_not_added),
        cmocka_unit_test(a_higher_term_is_announced_at_once_in_the_way_that_works),
        cmocka_unit_test(with_policy_none_nobody_asks_directly_or_gives_way),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
