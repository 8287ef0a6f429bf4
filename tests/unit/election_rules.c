/* Goal: breaking a rule changes exactly what its row in the table says, and
 * nothing as long as its case does not come up; no row goes without a test.
 * Method: the same input with the protocol whole and with one rule broken. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "election_rig.h"

static uint32_t tested; /* bit per rule */

struct broken_row {
    enum rule rule;
    char me;
    const char *before;
    struct input input;
    const char *whole_after, *whole_effects, *broken_after, *broken_effects;
};

static void check_one(const struct broken_row *row, bool broken) {
    struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    struct elect self = rig_state(row->me, row->before);
    struct effects effects;
    struct input input = row->input;
    const char *after = broken ? row->broken_after : row->whole_after;
    const char *told = broken ? row->broken_effects : row->whole_effects;
    if (broken) config.broken = rule_break(config.broken, row->rule);
    input.roster = rig_roster(&config);
    elect_step(&self, &config, &input, &effects);
    if (strcmp(rig_say_state(&self), after) != 0 || strcmp(rig_say_effects(&effects), told) != 0) {
        fail_msg("%s %s\n  state    %s\n  expected %s\n  effects  %s\n  expected %s",
                 rule_table[row->rule].name, broken ? "broken" : "whole", rig_say_state(&self),
                 after, rig_say_effects(&effects), told);
    }
}

static void steps_change_as_their_rules_say(void **state) {
    const struct broken_row rows[] = {
        { RULE_VOTE_ONCE, 'B', "F t1 vC p10 s9", rig_leader(10, 'A', 'A', 1, 9, "A", 0),
          "F t1 vC p10 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t1 s9 n2 {A} h1",
          "F t1 vA p310 s- f wLA>C@20",
          "send A HOPACK A h7 · persist t1 vA · sign vA t1 p310 · follow A t1 · "
          "send C LEADER A t1 s9 n0 {AB} h1" },
        { RULE_VOTE_ONCE, 'B', "F t3 vC p10 s9", rig_leader(10, 'A', 'A', 2, 9, "A", 0),
          "F t3 vC p10 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t2 s9 n4 {A} h1",
          "F t3 vC p10 s9 wLA>C@20", /* twice in one term, but in no lower one */
          "send A HOPACK A h7 · send C LEADER A t2 s9 n4 {A} h1" },
        { RULE_PROMISE, 'B', "F t0 v- p10 s9", rig_leader(10, 'A', 'A', 1, 9, "A", 0),
          "F t1 vA p310 s- f wLA>C@20",
          "send A HOPACK A h7 · persist t1 vA · sign vA t1 p310 · follow A t1 · "
          "send C LEADER A t1 s9 n0 {AB} h1",
          "F t1 vA p10 s- f wLA>C@20",
          "send A HOPACK A h7 · persist t1 vA · sign vA t1 p10 · follow A t1 · "
          "send C LEADER A t1 s9 n0 {AB} h1" },
        { RULE_SELF_PROMISE, 'A', "E t1 vA p10 s0 e0 b10", rig_time(10),
          "E t1 vA p310 s0 e0 b110 aA wLA>B@20",
          "sign vA t1 p310 · send B LEADER A t1 s10 n0 {A} h1",
          "E t1 vA p10 s0 e0 b110 aA wLA>B@20",
          "sign vA t1 p10 · send B LEADER A t1 s10 n0 {A} h1" },
        { RULE_LEASE_FROM_SEND, 'A', "E t1 vA p300 s0 e0 b100",
          rig_leader(60, 'C', 'A', 1, 3, "AB", 0), "L t1 vA p300 s0 e0 b100 l203/1",
          "send C HOPACK A h7 · role leader t1 r4 · lease t1 l203 {AB}",
          "L t1 vA p300 s0 e0 b100 l260/1",
          "send C HOPACK A h7 · role leader t1 r4 · lease t1 l260 {AB}" },
        { RULE_LEASE_WITHIN_PROMISE, 'B', "F t0 v- p10 s9", rig_leader(10, 'A', 'A', 1, 9, "A", 0),
          "F t1 vA p310 s- f wLA>C@20",
          "send A HOPACK A h7 · persist t1 vA · sign vA t1 p310 · follow A t1 · "
          "send C LEADER A t1 s9 n0 {AB} h1",
          "F t1 vA p110 s- f wLA>C@20", /* P = L/2 */
          "send A HOPACK A h7 · persist t1 vA · sign vA t1 p110 · follow A t1 · "
          "send C LEADER A t1 s9 n0 {AB} h1" },
        { RULE_TERM_ORDER, 'B', "F t5 vC p10 s9", rig_leader(10, 'A', 'A', 1, 9, "A", 0),
          "F t5 vC p10 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t1 s9 n6 {A} h1",
          "F t1 vA p310 s- f wLA>C@20",
          "send A HOPACK A h7 · persist t1 vA · sign vA t1 p310 · follow A t1 · "
          "send C LEADER A t1 s9 n0 {AB} h1" },
        { RULE_TERM_ORDER, 'B', "F t5 vA p200 s- f", rig_leader(10, 'A', 'A', 3, 9, "A", 0),
          "F t5 vA p200 s- f wLA>C@20", "send A HOPACK A h7 · send C LEADER A t3 s9 n0 {A} h1",
          "F t3 vA p310 s- f wLA>C@20",
          "send A HOPACK A h7 · persist t3 vA · sign vA t3 p310 · follow A t3 · "
          "send C LEADER A t3 s9 n0 {AB} h1" },
        { RULE_TERM_ORDER, 'B', "F t5 vC p200 s- f", rig_leader(10, 'A', 'A', 9, 9, "A", 0),
          "F t5 vC p200 s- f wLA>C@20", "send A HOPACK A h7 · send C LEADER A t9 s9 n0 {A} h1",
          "F t5 vC p200 s- f wLA>C@20", "send A HOPACK A h7 · send C LEADER A t9 s9 n0 {A} h1" },
        { RULE_HOME_TERM, 'A', "E t2 vA p300 s0 e0 b100", rig_leader(10, 'C', 'A', 1, 3, "ABC", 0),
          "E t2 vA p300 s0 e0 b100", "send C HOPACK A h7 · drop LEADER A other-term",
          "L t2 vA p300 s0 e0 b100 l203/2",
          "send C HOPACK A h7 · role leader t2 r4 · lease t2 l203 {ABC}" },
        { RULE_HOME_QUORUM, 'A', "E t1 vA p300 s0 e0 b100", rig_leader(10, 'C', 'A', 1, 3, "A", 0),
          "E t1 vA p300 s0 e0 b100", "send C HOPACK A h7 · drop LEADER A no-quorum",
          "L t1 vA p300 s0 e0 b100 l203/1",
          "send C HOPACK A h7 · role leader t1 r4 · lease t1 l203 {A}" },
        { RULE_EXTINCTION, 'B', "F t4 vC p10 s9", rig_election(10, 'A', 'C', "CA"),
          "F t4 vC p10 s9", "send A HOPACK C h7 · drop ELECTION C worse", "F t4 vC p10 s9 wEC>C@20",
          "send A HOPACK C h7 · send C ELECTION C {ABC} h1" },
        { RULE_FREE_TO_PASS, 'B', "F t4 vC p11 s9", rig_election(10, 'A', 'A', "A"),
          "F t4 vC p11 s9", "send A HOPACK A h7 · drop ELECTION A not-free",
          "F t4 vC p11 s10 wEA>C@20", "send A HOPACK A h7 · send C ELECTION A {AB} h1" },
        { RULE_ELECTED_TIMEOUT, 'A', "E t1 vA p300 s0 e0 b250", rig_time(200), "F t1 vA p200 s250",
          "role follower t1 r6", "E t1 vA p300 s0 e0 b250", "" },
        { RULE_NEED, 'B', "F t1 vC p10 s9", rig_leader(10, 'A', 'A', 1, 9, "A", 0),
          "F t1 vC p10 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t1 s9 n2 {A} h1",
          "F t1 vC p10 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t1 s9 n0 {A} h1" },
        { RULE_NEED_WHEN_FREE, 'B', "F t1 vC p11 s9", rig_leader(10, 'A', 'A', 1, 9, "A", 0),
          "F t1 vC p11 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t1 s9 n0 {A} h1",
          "F t1 vC p11 s9 wLA>C@20", "send A HOPACK A h7 · send C LEADER A t1 s9 n2 {A} h1" },
        { RULE_ELECTION_QUORUM, 'A', "F t4 vC p10 s9 aA", rig_election(10, 'C', 'A', "A"),
          "F t4 vC p10 s9 aA", "send C HOPACK A h7 · drop ELECTION A no-quorum",
          "E t5 vA p310 s9 e10 b110 aA wLA>B@20",
          "send C HOPACK A h7 · persist t5 vA · role elected t5 r2 · sign vA t5 p310 · "
          "send B LEADER A t5 s10 n0 {A} h1" },
        { RULE_DIRECTLY, 'B', "F t0 v- p0 s0", rig_time(60), /* E and one TH, or one D */
          "F t0 v- p0 s60 aB", "stand t0 · send C ELECTION B {B} direct",
          "F t0 v- p0 s60 aB wEB>C@70", "stand t0 · send C ELECTION B {B} h1" },
        { RULE_DIRECTLY, 'B', "F t0 v- p0 s0", rig_time(52), "F t0 v- p0 s0", "",
          "F t0 v- p0 s52 aB wEB>C@62", "stand t0 · send C ELECTION B {B} h1" },
        { RULE_DIRECTLY, 'A', "L t1 vA p300 s0 e0 b100 l200/1 aA", rig_time(100),
          "L t1 vA p400 s0 e0 b200 l200/1 aA",
          "sign vA t1 p400 · send B LEADER A t1 s100 n0 {A} direct · "
          "send C LEADER A t1 s100 n0 {A} direct",
          "L t1 vA p400 s0 e0 b200 l200/1 aA wLA>B@110",
          "sign vA t1 p400 · send B LEADER A t1 s100 n0 {A} h1" },
        { RULE_GIVE_WAY, 'B', "F t0 v- p0 s9 aB", rig_election(10, 'A', 'A', "A"),
          "F t0 v- p0 s10 wEA>C@20", "send A HOPACK A h7 · send C ELECTION A {AB} h1",
          "F t0 v- p0 s9 aB wEA>C@20", "send A HOPACK A h7 · send C ELECTION A {AB} h1" },
        { RULE_RELEASE, 'A', "E t1 vA p300 s0 e0 b250", rig_time(200), "F t1 vA p200 s250",
          "role follower t1 r6", "F t1 vA p300 s0", "role follower t1 r6" },
        { RULE_TERM_AT_ONCE, 'A', "E t1 vA p300 s0 e0 b100 aA",
          rig_leader(10, 'C', 'A', 1, 0, "A", 3), "E t3 vA p310 s0 e0 b110 aA wLA>B@20",
          "send C HOPACK A h7 · drop LEADER A no-quorum · persist t3 vA · role elected t3 r4 · "
          "sign vA t3 p310 · send B LEADER A t3 s10 n0 {A} h1",
          "E t3 vA p300 s0 e0 b100",
          "send C HOPACK A h7 · drop LEADER A no-quorum · persist t3 vA · role elected t3 r4" },
        { RULE_RELEASE_TERM, 'B', "F t3 vA p300 s- f", rig_release(10, 'A', 'A', 2),
          "F t3 vA p300 s- f wRA>C@20", "send A HOPACK A h7 · send C RELEASE A t2 h1",
          "F t3 vA p8 s10 aB wRA>C@20 wEB>C@20",
          "send A HOPACK A h7 · release vA t3 · send C RELEASE A t2 h1 · stand t3 · "
          "send C ELECTION B {B} h2" },
        { RULE_STAND_LAST, 'A', "L t1 vA p300 s0 e0 b100 l200/1", rig_resign(50),
          "F t1 vA p50 s250 r wRA>B@60", "role follower t1 r9 · send B RELEASE A t1 h1",
          "F t1 vA p50 s250 wRA>B@60", "role follower t1 r9 · send B RELEASE A t1 h1" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        check_one(&rows[i], false);
        check_one(&rows[i], true);
        tested |= UINT32_C(1) << rows[i].rule;
    }
}

static struct elect start(struct rule_set broken, struct stable stable, struct effects *effects) {
    struct elect_config config = rig_config(3, QUORUM_MAJORITY);
    struct elect self;
    config.broken = broken;
    elect_start(&self, &config, 1, stable, 0, MS(50), effects);
    return self;
}

static void stable_storage_loses_term_and_vote_but_not_the_promise(void **state) {
    const struct rule_set broken = rule_break((struct rule_set){ 0 }, RULE_STABLE_STORAGE);
    struct effects effects;
    struct elect self = start(broken, (struct stable){ 3, 0 }, &effects);
    assert_string_equal(rig_say_state(&self), "F t0 v- p350 s-");
    assert_string_equal(rig_say_effects(&effects), "persist t0 v-");
    self = start(broken, (struct stable){ 0, NODE_NONE }, &effects);
    assert_string_equal(rig_say_state(&self), "F t0 v- p50 s-");
    tested |= UINT32_C(1) << RULE_STABLE_STORAGE;
}

static void abstain_lets_a_revived_node_sign_at_once(void **state) {
    const struct rule_set broken = rule_break((struct rule_set){ 0 }, RULE_ABSTAIN);
    struct effects effects;
    const struct elect whole = start((struct rule_set){ 0 }, (struct stable){ 3, 0 }, &effects);
    assert_string_equal(rig_say_state(&whole), "F t3 vA p350 s-");
    const struct elect self = start(broken, (struct stable){ 3, 0 }, &effects);
    assert_string_equal(rig_say_state(&self), "F t3 vA p50 s-");
    assert_int_equal(effects.count, 0);
    tested |= UINT32_C(1) << RULE_ABSTAIN;
}

static void hold_off_changes_the_list_at_once(void **state) {
    for (int broken = 0; broken < 2; broken++) {
        struct elect_config config = rig_config(3, QUORUM_ACTIVE);
        struct rule_set rules = { 0 };
        struct active active;
        if (broken) rules = rule_break(rules, RULE_HOLD_OFF);
        active_init(&active, 3, &config.timers, rules);
        active_killed(&active, 0, 0);
        active_killed(&active, 1, 0);
        active_revived(&active, 0, 0); /* cancels its removal */
        active_killed(&active, 0, 0);
        int changes = 0;
        while (active_advance(&active, 0)) changes++;
        assert_int_equal(changes, broken ? 2 : 1);
        active_revived(&active, 1, 0);
        while (active_advance(&active, 0)) changes++;
        assert_int_equal(set_has(active.members, 1), broken == 1);
    }
    tested |= UINT32_C(1) << RULE_HOLD_OFF;
}

/* The list says that `granted` is the greatest term granted. */
static void granted_term_lets_two_nodes_be_granted_one_term(void **state) {
    static const struct {
        const char *before;
        uint32_t granted, need;
        enum quorum_policy policy;
        const char *whole, *broken;
    } rows[] = {
        { "E t1 vA p300 s0 e0 b100", 1, 0, QUORUM_ACTIVE,
          "drop LEADER A spent-term · persist t2 vA · role elected t2 r4",
          "role leader t1 r4 · lease t1 l203 {ABC}" },
        { "E t1 vA p300 s0 e0 b100", 5, 6, QUORUM_ACTIVE, /* a free node asks for as much */
          "drop LEADER A spent-term · persist t6 vA · role elected t6 r4",
          "role leader t1 r4 · lease t1 l203 {ABC} · persist t6 vA · role leader t6 r4" },
        { "E t1 vA p300 s0 e0 b100", 5, 5, QUORUM_ACTIVE, /* … for less … */
          "drop LEADER A spent-term · persist t6 vA · role elected t6 r4",
          "role leader t1 r4 · lease t1 l203 {ABC} · persist t5 vA · role leader t5 r4" },
        { "E t1 vA p300 s0 e0 b100", 5, 8, QUORUM_ACTIVE, /* … or for more */
          "drop LEADER A spent-term · persist t8 vA · role elected t8 r4",
          "role leader t1 r4 · lease t1 l203 {ABC} · persist t8 vA · role leader t8 r4" },
        { "E t1 vA p300 s0 e0 b100", 0, 0, QUORUM_ACTIVE, "role leader t1 r4 · lease t1 l203 {ABC}",
          "role leader t1 r4 · lease t1 l203 {ABC}" },
        { "L t1 vA p300 s0 e0 b100 l90/1", 1, 0, QUORUM_ACTIVE, /* it is its own */
          "lease t1 l203 {ABC}", "lease t1 l203 {ABC}" },
        { "L t1 vA p300 s0 e0 b100 l90/1", 2, 0, QUORUM_ACTIVE, /* another leads already */
          "drop LEADER A spent-term · persist t3 vA · role leader t3 r4", "lease t1 l203 {ABC}" },
        { "E t1 vA p300 s0 e0 b100", 1, 0, QUORUM_MAJORITY, /* votes are enough there */
          "role leader t1 r4 · lease t1 l203 {ABC}", "role leader t1 r4 · lease t1 l203 {ABC}" },
    };
    for (size_t i = 0; i < 2 * sizeof rows / sizeof rows[0]; i++) {
        const bool broken = i % 2 != 0;
        struct elect_config config = rig_config(3, rows[i / 2].policy);
        struct elect self = rig_state('A', rows[i / 2].before);
        struct effects effects;
        struct input input = rig_leader(10, 'C', 'A', 1, 3, "ABC", rows[i / 2].need);
        char expected[300];
        if (broken) config.broken = rule_break(config.broken, RULE_GRANTED_TERM);
        input.roster = rig_roster(&config);
        input.roster.granted = rows[i / 2].granted;
        rig_step(&self, &config, input, &effects);
        const char *told = broken ? rows[i / 2].broken : rows[i / 2].whole;
        const unsigned term = self.stable.term;
        char announced[80] = ""; /* a new term is, at once */
        if (term != 1) {
            snprintf(announced, sizeof announced,
                     " · sign vA t%u p310 · send B LEADER A t%u s10 n0 {A} h1", term, term);
        }
        snprintf(expected, sizeof expected, "send C HOPACK A h7 · %s%s", told, announced);
        assert_string_equal(rig_say_effects(&effects), expected);
        if (strstr(told, "spent") == NULL) continue;
        assert_int_equal(effects.v[effects.count - 3].kind, EFFECT_ROLE);
        /* said of the one that asks for the most */
        assert_int_equal(effects.v[effects.count - 3].why,
                         rows[i / 2].need > rows[i / 2].granted ? WHY_TERM_NEEDED : WHY_TERM_SPENT);
    }
    tested |= UINT32_C(1) << RULE_GRANTED_TERM;
}

static void hop_skip_gives_up_at_the_first_silent_node(void **state) {
    static const char *const expected[2][2] = {
        { "skip B · send C ELECTION A {A} h2", "F t0 v- p0 s0 aA wEA>C@20" },
        { "skip B · drop ELECTION A unanswered", "F t0 v- p0 s0 aA" },
    };
    for (int broken = 0; broken < 2; broken++) {
        struct elect_config config = rig_config(3, QUORUM_MAJORITY);
        struct elect self = rig_state('A', "F t0 v- p0 s-");
        struct effects effects;
        if (broken) config.broken = rule_break(config.broken, RULE_HOP_SKIP);
        rig_step(&self, &config, rig_time(0), &effects);
        assert_string_equal(rig_say_effects(&effects), "stand t0 · send B ELECTION A {A} h1");
        rig_step(&self, &config, rig_time(10), &effects);
        assert_string_equal(rig_say_effects(&effects), expected[broken][0]);
        assert_string_equal(rig_say_state(&self), expected[broken][1]);
        /* nor does it pass over a node that is known to be dead */
        struct input input = rig_time(100);
        self = rig_state('A', "F t0 v- p0 s-");
        input.roster = (struct roster){ .members = set_all(3), .absent = set_of(1), .version = 1 };
        rig_step(&self, &config, input, &effects);
        assert_int_equal(effects.v[1].to, broken ? 1 : 2);
    }
    tested |= UINT32_C(1) << RULE_HOP_SKIP;
}

/* Last: it counts what the others have done. */
static void every_rule_of_the_table_has_a_test(void **state) {
    for (unsigned rule = 0; rule < RULE_COUNT; rule++) {
        if ((tested >> rule & 1u) == 0) fail_msg("no test breaks `%s`", rule_table[rule].name);
    }
}

static void every_rule_has_a_name_and_says_what_it_changes_and_who_catches_it(void **state) {
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        const enum rule rule = (enum rule)i;
        assert_int_equal(rule_by_name(rule_table[rule].name), i);
        assert_true(strlen(rule_table[rule].change) > 0);
        assert_true(rule_table[rule].caught[0] == 'S' ||
                    text_equal(rule_table[rule].caught, "L1") ||
                    text_equal(rule_table[rule].caught, "livelock") ||
                    text_equal(rule_table[rule].caught, "terms race"));
        assert_true(rule_broken(rule_break((struct rule_set){ 0 }, rule), rule));
        assert_false(rule_broken(rule_break((struct rule_set){ 0 }, rule),
                                 (enum rule)((i + 1) % RULE_COUNT)));
    }
    assert_int_equal(rule_by_name("luck"), RULE_COUNT);
}

/* Where the broken rule's case does not come up, both behave alike. */
static void a_broken_rule_changes_nothing_else(void **state) {
    const struct {
        const char *before;
        struct input input;
    } quiet[] = {
        { "F t1 vA p300 s9 f", rig_time(20) },
        { "F t0 v- p0 s9", rig_hopack(10, 'A', 3) },
        { "L t1 vB p300 s0 e0 b100 l200/1", rig_time(20) },
        { "F t1 vB p300 s0", rig_leader(10, 'A', 'B', 1, 3, "AB", 0) },
    };
    for (size_t i = 0; i < sizeof quiet / sizeof quiet[0]; i++) {
        for (unsigned rule = 0; rule < RULE_COUNT; rule++) {
            struct elect_config config = rig_config(3, QUORUM_MAJORITY);
            struct elect whole = rig_state('B', quiet[i].before), broken = whole;
            struct effects whole_effects, broken_effects;
            rig_step(&whole, &config, quiet[i].input, &whole_effects);
            config.broken = rule_break(config.broken, (enum rule)rule);
            rig_step(&broken, &config, quiet[i].input, &broken_effects);
            assert_memory_equal(&whole, &broken, sizeof whole);
            assert_int_equal(whole_effects.count, broken_effects.count);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(steps_change_as_their_rules_say),
        cmocka_unit_test(stable_storage_loses_term_and_vote_but_not_the_promise),
        cmocka_unit_test(abstain_lets_a_revived_node_sign_at_once),
        cmocka_unit_test(hold_off_changes_the_list_at_once),
        cmocka_unit_test(granted_term_lets_two_nodes_be_granted_one_term),
        cmocka_unit_test(hop_skip_gives_up_at_the_first_silent_node),
        cmocka_unit_test(a_broken_rule_changes_nothing_else),
        cmocka_unit_test(every_rule_has_a_name_and_says_what_it_changes_and_who_catches_it),
        cmocka_unit_test(every_rule_of_the_table_has_a_test),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
