/* The sentence of the status line and its remedy, and the three cases that are easy to confuse. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "trace_scene.h"
#include "why/why_lines.h"

enum { A, B, C, D, E };

static struct scene s;
static struct beliefs beliefs;

static struct node_set nodes_of(const char *names) {
    struct node_set set = SET_EMPTY;
    for (; *names != '\0'; names++) set = set_with(set, (uint8_t)(*names - 'A'));
    return set;
}

static void a_ring(uint8_t nodes, enum quorum_policy policy) {
    scene_init(&s, nodes, policy);
    scene_start_all(&s);
}

/* ---- in one sentence ------------------------------------------------------------------------ */

static void says(const char *sentence, enum remedy way) {
    struct summary summary;
    beliefs_summary(&s.state, s.t_us, &summary);
    assert_string_equal(summary.says, sentence);
    assert_int_equal(summary.remedy, way);
}

static void without_a_quorum_it_says_how_many_and_what_helps(void **state) {
    scene_init(&s, 5, QUORUM_MAJORITY);
    says("the nodes wait for their common start", REMEDY_NONE);
    scene_start_all(&s);
    scene_command(&s, "partition A B | C D | E");
    says("2 of 5 votes in reach, 3 needed, so that two never lead", REMEDY_HEAL);
    scene_command(&s, "heal");
    for (uint8_t i = 0; i < 3; i++) scene_tell(&s, scene_event(EVENT_STALL, i));
    says("2 of 5 votes in reach, 3 needed, so that two never lead", REMEDY_WAKE);
    for (uint8_t i = 0; i < 3; i++) scene_kill(&s, i);
    says("2 of 5 votes in reach, 3 needed, so that two never lead", REMEDY_REVIVE);
}

static void a_leader_in_the_minority_is_foretold(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, set_all(5));
    says("all 5 nodes agree, and each ♥ brings votes that renew A's lease", REMEDY_NONE);
    scene_command(&s, "partition A B | C D E");
    says("others can be elected only after A's lease, so two never lead", REMEDY_NONE);
    s.state.drift_ppm[C] = 2 * DRIFT_PPM_DEFAULT; /* then nobody can promise that */
    says("A cannot renew its lease: it reaches 2 of 5 votes, 3 needed", REMEDY_HEAL);
    s.state.drift_ppm[C] = 0;
    scene_command(&s, "partition A B C | D E");
    says("D and E are cut off, and 2 of 5 votes elect nobody", REMEDY_HEAL);
    scene_command(&s, "partition A B | C D E");
    scene_pass(&s, s.header.elect.timers.promise_us);
    scene_elect(&s, C, 2, nodes_of("CDE"));
    says("A still calls itself leader of term 1, but its lease is over: it cannot act",
         REMEDY_NONE);
}

static void an_election_is_told_step_by_step(void **state) {
    a_ring(3, QUORUM_MAJORITY);
    says("A stands for election in a moment", REMEDY_NONE);
    (void)scene_stand(&s, A);
    says("◇ asks: is there a better candidate than A?", REMEDY_NONE);
    scene_role(&s, A, ROLE_ELECTED, 1, WHY_TOKEN_HOME);
    says("◉ goes round: A needs 2 of 3 votes", REMEDY_NONE);
    scene_sign(&s, A, A, 1);
    scene_sign(&s, B, A, 1);
    says("A has enough votes, and leads when ◉ is home", REMEDY_NONE);
    scene_role(&s, A, ROLE_LEADER, 1, WHY_QUORUM_SIGNED);
    says("A is leader, and its lease comes with this very step", REMEDY_NONE);
    scene_beat(&s, A, 1, set_all(3));
    scene_kill(&s, A);
    says("a vote outlasts the lease that it gives, so two never lead", REMEDY_NONE);
    scene_pass(&s, s.header.elect.timers.promise_us);
    says("B stands for election in a moment", REMEDY_NONE);
    (void)scene_stand(&s, B);
    (void)scene_stand(&s, C);
    scene_pass(&s, s.header.elect.timers.stand_us);
    says("B stands for election in 100 ms", REMEDY_NONE);
}

static void who_cannot_lead_is_not_waited_for(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, set_all(5));
    scene_command(&s, "partition A B | C D E");
    scene_pass(&s, s.header.elect.timers.promise_us);
    scene_role(&s, A, ROLE_FOLLOWER, 1, WHY_LEASE_ENDED);
    (void)scene_stand(&s, B);
    says("C stands for election in a moment", REMEDY_NONE);
}

static void a_release_is_told_while_it_goes_round(void **state) {
    a_ring(3, QUORUM_MAJORITY);
    s.state.flight[s.state.flight_count++] =
        (struct state_flight){ .message = MESSAGE_RELEASE, .due_us = s.t_us + 1 };
    says("○ sets the others free to vote: nobody has to wait", REMEDY_NONE);
    s.t_us += 2;
    says("A stands for election in a moment", REMEDY_NONE);
}

static void without_a_quorum_each_side_helps_itself(void **state) {
    a_ring(3, QUORUM_NONE);
    scene_elect(&s, A, 1, set_all(3));
    says("all 3 nodes agree, and each ♥ says that A leads", REMEDY_NONE);
    scene_command(&s, "partition A | B C");
    says("B and C are cut off, and will choose their own leader", REMEDY_HEAL);
}

static void a_split_brain_is_told_with_its_terms(void **state) {
    a_ring(5, QUORUM_NONE);
    scene_elect(&s, A, 1, nodes_of("AB"));
    scene_elect(&s, C, 2, nodes_of("CDE"));
    says("a leader needs no majority here, so two can lead", REMEDY_ASK_WHY);
    a_ring(5, QUORUM_MAJORITY); /* with a broken rule, say */
    scene_elect(&s, A, 1, nodes_of("AB"));
    scene_elect(&s, C, 2, nodes_of("CDE"));
    says("A (term 1) and C (term 2) hold valid leases at once", REMEDY_ASK_WHY);
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, nodes_of("AB"));
    scene_elect(&s, C, 1, nodes_of("CDE"));
    says("A and C hold valid leases at once, both in term 1", REMEDY_ASK_WHY);
    scene_elect(&s, D, 1, nodes_of("DE"));
    says("A, C and D hold valid leases at once, all in term 1", REMEDY_ASK_WHY);
}

/* ---- at length ------------------------------------------------------------------------------- */

static void believe(enum beliefs_case is, const char *text) {
    beliefs_explain(&s.state, s.t_us, &beliefs);
    assert_string_equal(beliefs.says, text);
    assert_int_equal(beliefs.is, is);
}

static void the_three_cases_are_told_apart(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, set_all(5));
    believe(BELIEFS_AGREED, "A leads term 1, and all who run acknowledge it");
    scene_command(&s, "partition A B | C D E");
    s.t_us = s.state.node[E].promise_us;
    believe(BELIEFS_OLD_LEADER,
            "A still calls itself leader of term 1, but its lease is over: it cannot act");
    scene_elect(&s, C, 2, nodes_of("CDE"));
    believe(BELIEFS_OLD_LEADER,
            "A still calls itself leader of term 1, but its lease is over: it cannot act");
    assert_string_equal(
        beliefs.means,
        "legal: C leads term 2 with the only valid lease; A steps down in its next step");
    assert_string_equal(beliefs.groups, "C D E: 3 of 5, a quorum; A B: 2 of 5, no quorum");
    s.state.node[A].term = 2;
    believe(BELIEFS_ONE_TERM,
            "TWO LEADERS IN ONE TERM: A and C both call themselves leader of term 2 (S1)");
    s.state.node[A].lease_us = s.state.node[C].lease_us;
    believe(BELIEFS_TWO_LEASES, "SPLIT BRAIN: A (term 1) and C (term 2) hold valid leases at once, "
                                "in different terms (S2)");
    s.state.node[A].lease_term = 2;
    believe(BELIEFS_TWO_LEASES, "SPLIT BRAIN IN ONE TERM: A and C hold valid leases at once, both "
                                "in term 2 (S1, S2)");
    assert_non_null(strstr(beliefs.means, "not even the fence"));
}

static void nobody_leads_and_the_nearest_says_why(void **state) {
    a_ring(3, QUORUM_MAJORITY);
    believe(BELIEFS_NOBODY, "nobody leads");
    assert_string_equal(beliefs.means,
                        "A does not lead yet: it is free to vote, and stands in a moment (rule 1)");
    for (uint8_t i = 0; i < 3; i++) scene_kill(&s, i);
    believe(BELIEFS_NOBODY, "nobody leads: no node runs");
    assert_string_equal(beliefs.groups, "down: A B C");
}

static void a_link_is_told_both_ways(void **state) {
    char words[120];
    a_ring(3, QUORUM_MAJORITY);
    scene_command(&s, "cut A > B");
    scene_command(&s, "delay 15ms B > A");
    struct text text = text_in(words, sizeof words);
    beliefs_link(&s.state, A, B, &text);
    assert_string_equal(
        words,
        "A > B cut, B > A open, slower by 15 ms: one way only, so no message is acknowledged");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(without_a_quorum_it_says_how_many_and_what_helps),
        cmocka_unit_test(a_leader_in_the_minority_is_foretold),
        cmocka_unit_test(an_election_is_told_step_by_step),
        cmocka_unit_test(who_cannot_lead_is_not_waited_for),
        cmocka_unit_test(a_release_is_told_while_it_goes_round),
        cmocka_unit_test(without_a_quorum_each_side_helps_itself),
        cmocka_unit_test(a_split_brain_is_told_with_its_terms),
        cmocka_unit_test(the_three_cases_are_told_apart),
        cmocka_unit_test(nobody_leads_and_the_nearest_says_why),
        cmocka_unit_test(a_link_is_told_both_ways),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
