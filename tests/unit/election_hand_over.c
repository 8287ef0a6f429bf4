/* Goal: a leader that resigns frees whoever promised it something for that reign, and nobody else,
 * however late its RELEASE comes; whoever is worse may follow it.  Method: one step a row. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "election_rig.h"

static void a_leader_gives_up_its_lease_and_tells_the_ring(void **state) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    const struct rig_rule rows[] = {
        { "a leader stands no sooner than its promise to itself would have ended", 'A',
          "L t2 vA p300 s0 e0 b100 l200/1", rig_resign(50), "F t2 vA p50 s250 r wRA>B@60",
          "role follower t2 r9 · send B RELEASE A t2 h1" },
        { "a lease that is over is nobody's to hand over", 'A', "L t1 vA p300 s0 e0 b210 l200/1",
          rig_resign(200), "F t1 vA p200 s250", "role follower t1 r6" },
        { "an elected node has nothing to hand over", 'A', "E t1 vA p300 s0 e0 b100",
          rig_resign(50), "E t1 vA p300 s0 e0 b100", "" },
        { "nor has a follower", 'B', "F t1 vA p300 s- f", rig_resign(50), "F t1 vA p300 s- f", "" },
    };
    CHECK_ROWS(&config, rows);
}

static void a_release_ends_promises_of_its_reign_only(void **state) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    const struct rig_rule rows[] = {
        { "promised for that term: free, and the next best stands at once", 'B',
          "F t1 vA p300 s- f", rig_release(10, 'A', 'A', 1), "F t1 vA p8 s10 aB wRA>C@20 wEB>C@20",
          "send A HOPACK A h7 · release vA t1 · send C RELEASE A t1 h1 · stand t1 · "
          "send C ELECTION B {B} h2" },
        { "worse nodes let it go first", 'C', "F t1 vA p300 s- f", rig_release(10, 'B', 'A', 1),
          "F t1 vA p8 s- f wRA>A@20",
          "send B HOPACK A h7 · release vA t1 · send A RELEASE A t1 h1" },
        { "its term was raised, and nobody has signed that yet", 'C', "F t1 vA p300 s- f",
          rig_release(10, 'B', 'A', 4), "F t1 vA p8 s- f wRA>A@20",
          "send B HOPACK A h7 · release vA t1 · send A RELEASE A t4 h1" },
        { "it leads again since: what is promised for the later term stays", 'C',
          "F t2 vA p300 s- f", rig_release(10, 'B', 'A', 1), "F t2 vA p300 s- f wRA>A@20",
          "send B HOPACK A h7 · send A RELEASE A t1 h1" },
        { "promised to another", 'C', "F t1 vB p300 s- f", rig_release(10, 'B', 'A', 1),
          "F t1 vB p300 s- f wRA>A@20", "send B HOPACK A h7 · send A RELEASE A t1 h1" },
        { "the greatest term may come again: nobody can tell its reigns apart", 'C',
          "F t4294967295 vA p300 s- f", rig_release(10, 'B', 'A', UINT32_MAX),
          "F t4294967295 vA p300 s- f wRA>A@20",
          "send B HOPACK A h7 · send A RELEASE A t4294967295 h1" },
        { "free already", 'C', "F t1 vA p9 s9", rig_release(10, 'B', 'A', 1),
          "F t1 vA p9 s9 wRA>A@20", "send B HOPACK A h7 · send A RELEASE A t1 h1" },
        { "home: everybody has heard it", 'A', "F t1 vA p5 s250 r", rig_release(10, 'C', 'A', 1),
          "F t1 vA p5 s250 r", "send C HOPACK A h7" },
    };
    CHECK_ROWS(&config, rows);
}

static void who_resigned_lets_worse_candidates_pass_until_it_signs_or_stands(void **state) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    const struct rig_rule rows[] = {
        { "it signs the token of a worse candidate", 'A', "F t1 vA p10 s250 r",
          rig_election(10, 'C', 'B', "BC"), "F t1 vA p10 s250 r wEB>B@20",
          "send C HOPACK B h7 · send B ELECTION B {ABC} h1" },
        { "it waits for that candidate as for a better one", 'A', "F t1 vA p10 s5 r",
          rig_election(20, 'C', 'B', "BC"), "F t1 vA p10 s20 r wEB>B@30",
          "send C HOPACK B h7 · send B ELECTION B {ABC} h1" },
        { "once it follows another it is a node like any other", 'A', "F t1 vA p10 s250 r",
          rig_leader(20, 'C', 'B', 2, 18, "BC", 0), "F t2 vB p320 s- f wLB>B@30",
          "send C HOPACK B h7 · persist t2 vB · sign vB t2 p320 · follow B t2 · "
          "send B LEADER B t2 s18 n0 {ABC} h1" },
        { "and once it stands: two candidates would both come home", 'A', "F t1 vA p10 s250 r",
          rig_time(300), "F t1 vA p10 s300 aA",
          "stand t1 · send B ELECTION A {A} direct · send C ELECTION A {A} direct" },
    };
    CHECK_ROWS(&config, rows);
}

static enum reason why_passed_on(char me, const char *before, struct input token) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    struct elect self = rig_state(me, before);
    struct effects effects;
    rig_step(&self, &config, token, &effects);
    for (int i = 1; i < effects.count; i++) { /* behind the HOPACK */
        if (effects.v[i].kind == EFFECT_SEND) return (enum reason)effects.v[i].message.why;
    }
    return WHY_COUNT;
}

static void a_token_says_why_it_was_sent(void **state) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    struct elect leader = rig_state('A', "L t1 vA p300 s0 e0 b100 l200/1");
    struct effects effects;
    rig_step(&leader, &config, rig_resign(50), &effects);
    assert_int_equal(effects.v[1].message.why, WHY_RESIGNED);
    assert_int_equal(why_passed_on('B', "F t1 vB p9 s250 r", rig_election(10, 'A', 'C', "C")),
                     WHY_GOES_FIRST);
    assert_int_equal(why_passed_on('B', "F t1 vB p9 s250 r", rig_election(10, 'A', 'A', "A")),
                     WHY_BETTER);
    assert_int_equal(why_passed_on('B', "F t1 vB p9 s250", rig_election(10, 'A', 'A', "A")),
                     WHY_BETTER);
    assert_int_equal(why_passed_on('B', "F t1 vA p300 s- f", rig_release(10, 'A', 'A', 1)),
                     WHY_RELEASED);
    assert_int_equal(why_passed_on('B', "F t2 vA p300 s- f", rig_release(10, 'A', 'A', 1)),
                     WHY_NOT_ITS_LEADER);
    struct elect_config broken = config;
    struct elect node = rig_state('B', "F t1 vB p9 s250");
    broken.broken = rule_break(broken.broken, RULE_EXTINCTION);
    rig_step(&node, &broken, rig_election(10, 'A', 'C', "C"), &effects);
    assert_int_equal(effects.v[1].message.why, WHY_BETTER); /* it has not resigned */
}

/* Else the node that skips another would carry the resigned leader's heartbeat behind its RELEASE,
 * and bind for P whoever has just been freed. */
static void a_release_replaces_the_heartbeat_that_waits(void **state) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    struct elect self = rig_state('B', "F t1 vA p300 s- f");
    struct effects effects;
    rig_step(&self, &config, rig_leader(10, 'A', 'A', 1, 9, "A", 0), &effects);
    assert_string_equal(rig_say_state(&self), "F t1 vA p310 s- f wLA>C@20");
    struct elect later = self;
    rig_step(&self, &config, rig_release(12, 'A', 'A', 1), &effects);
    assert_string_equal(rig_say_state(&self), "F t1 vA p10 s12 aB wRA>C@22 wEB>C@22");
    assert_string_equal(rig_say_effects(&effects),
                        "send A HOPACK A h7 · release vA t1 · drop LEADER A superseded · "
                        "send C RELEASE A t1 h2 · stand t1 · send C ELECTION B {B} h3");
    rig_step(&later, &config, rig_release(12, 'A', 'A', 0), &effects); /* of an earlier reign */
    assert_string_equal(rig_say_state(&later), "F t1 vA p310 s- f wLA>C@20 wRA>C@22");
}

/* Or whoever comes behind a dead node gets the candidate's token first, and is not free to vote. */
static void past_a_silent_node_a_release_goes_ahead_of_the_candidate(void **state) {
    (void)state;
    const struct elect_config config = rig_config(4, QUORUM_MAJORITY);
    struct elect self = rig_state('B', "F t1 vA p300 s- f");
    struct effects effects;
    rig_step(&self, &config, rig_release(12, 'A', 'A', 1), &effects);
    assert_string_equal(rig_say_state(&self), "F t1 vA p10 s12 aB wRA>C@22 wEB>C@22");
    rig_step(&self, &config, rig_time(22), &effects);
    assert_string_equal(rig_say_state(&self), "F t1 vA p10 s12 aB wEB>C@22 wRA>D@32");
}

static void it_replaces_nothing_else_and_nothing_else_replaces_it(void **state) {
    const struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    struct elect self = rig_state('C', "F t1 vA p9 s9");
    struct effects effects;
    rig_step(&self, &config, rig_election(10, 'B', 'A', "AB"), &effects);
    rig_step(&self, &config, rig_release(11, 'B', 'A', 1), &effects);
    rig_step(&self, &config, rig_leader(12, 'B', 'A', 2, 11, "AB", 0), &effects);
    assert_string_equal(rig_say_state(&self), "F t2 vA p312 s- f wEA>A@20 wRA>A@21 wLA>A@22");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_leader_gives_up_its_lease_and_tells_the_ring),
        cmocka_unit_test(a_release_ends_promises_of_its_reign_only),
        cmocka_unit_test(who_resigned_lets_worse_candidates_pass_until_it_signs_or_stands),
        cmocka_unit_test(a_token_says_why_it_was_sent),
        cmocka_unit_test(a_release_replaces_the_heartbeat_that_waits),
        cmocka_unit_test(past_a_silent_node_a_release_goes_ahead_of_the_candidate),
        cmocka_unit_test(it_replaces_nothing_else_and_nothing_else_replaces_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
