/* Goal: every event and every state of a node has an answer, with its numbers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "why/why_lines.h"
#include "trace_scene.h"

enum { A, B, C, D, E };

static struct scene s;
static struct why why;

static struct node_set nodes_of(const char *names) {
    struct node_set set = SET_EMPTY;
    for (; *names != '\0'; names++) set = set_with(set, (uint8_t)(*names - 'A'));
    return set;
}

static void a_ring(uint8_t nodes, enum quorum_policy policy) {
    scene_init(&s, nodes, policy);
    scene_start_all(&s);
}

static bool has(enum why_kind kind) {
    for (int i = 0; i < why.count; i++) {
        if (why.line[i].kind == kind && why.line[i].text[0] != '\0') return true;
    }
    return false;
}

static void print_whole(void) {
    for (int i = 0; i < why.count; i++) {
        print_error("%-8s %s\n", why_kind_name(why.line[i].kind), why.line[i].text);
    }
}

static void says(enum why_kind kind, const char *text) {
    for (int i = 0; i < why.count; i++) {
        if (why.line[i].kind == kind && strcmp(why.line[i].text, text) == 0) return;
    }
    print_whole();
    fail_msg("no line `%s: %s`", why_kind_name(kind), text);
}

static void ask(const struct event *event, const struct event *cause, const struct event *sent) {
    const struct why_case about = { .event = event, .cause = cause, .sent = sent };
    why_event(&s.state, &about, &why);
}

static void ask_node(uint8_t node) {
    why_election_node(&s.state, node, s.t_us, &why);
}

/* ---- no event without an answer ----------------------------------------------------- */

/* strange: the event names nobody of this ring, so there is not much to be said. */
static void is_whole(bool strange) {
    const bool reasons = has(WHY_IS_HELD) || has(WHY_IS_FAILED) || has(WHY_IS_SO);
    bool empty = false;
    for (int i = 1; i < why.count; i++) {
        const struct why_line *line = &why.line[i];
        const bool guard = line->kind == WHY_IS_HELD || line->kind == WHY_IS_FAILED;
        empty = empty || line->text[0] == '\0';
        /* what is asked, a colon, the fact; "what if" is said by the mark */
        if (guard && strstr(line->text, ": ") == NULL) fail_msg("no colon: %s", line->text);
        if (guard && (strstr(line->text, " not free") != NULL))
            fail_msg("a negated guard: %s", line->text);
        if (line->kind == WHY_IS_WHAT_IF && strncmp(line->text, "if ", 3) == 0)
            fail_msg("what if %s", line->text);
    }
    assert_int_equal(why.line[0].kind, WHY_IS_SAYS);
    assert_true(why.count <= WHY_LINES_MAX);
    if (has(WHY_IS_RULE) && has(WHY_IS_SOURCE) && !empty && (reasons || strange)) return;
    print_whole();
    fail_msg("something is missing");
}

/* With what it answers to, and without; with nodes that exist, and with strange ones. */
static void ask_every_way(struct event event) {
    struct event cause = scene_event(EVENT_DELIVER, event.node), sent = scene_event(EVENT_SEND, B);
    const bool strange = event.node == NODE_NONE || event.from == NODE_NONE;
    event.t_us = cause.t_us = s.t_us;
    cause.message = sent.message = MESSAGE_LEADER;
    cause.from = sent.from = B;
    cause.to = sent.to = event.node < 5 ? event.node : A;
    cause.origin = sent.origin = C;
    sent.signatures = nodes_of("BC");
    ask(&event, NULL, NULL);
    is_whole(strange);
    ask(&event, &cause, NULL);
    is_whole(strange);
    ask(&event, &cause, &sent);
    is_whole(strange);
    sent.origin = event.node < 5 ? event.node : A;
    ask(&event, &cause, &sent);
    is_whole(strange);
    cause.kind = EVENT_SKIP;
    ask(&event, &cause, NULL);
    is_whole(strange);
}

static void ask_all_of_a_kind(enum event_kind kind, uint8_t node) {
    for (unsigned row = 0; row < DROP_COUNT; row++) {
        struct event event = scene_event(kind, node);
        event.reason = (enum drop_reason)row;
        event.why = (enum reason)(row % WHY_COUNT);
        event.property = (uint8_t)(row % PROPERTY_COUNT);
        if (kind == EVENT_COMMAND) event.command.kind = (enum command_kind)(row % COMMAND_COUNT);
        event.term = 1 + row % 3;
        event.leader = (uint8_t)(row % 6 == 5 ? NODE_NONE : row % 6);
        event.accepted = event.met = row % 2 == 0;
        if (kind != EVENT_COMMAND) memcpy(event.text, "some words", 11);
        for (unsigned message = 0; message < MESSAGE_COUNT; message++) {
            event.message = (enum message_kind)message;
            for (uint8_t other = 0; other < 5; other++) {
                event.origin = other;
                event.from = node < 5 ? node : A;
                event.to = (uint8_t)((event.from + 1 + other) % 5);
                ask_every_way(event);
            }
        }
        event.from = event.to = event.origin = NODE_NONE;
        ask_every_way(event);
    }
}

static void every_event_has_an_answer(void **state) {
    static const enum quorum_policy policies[] = { QUORUM_ACTIVE, QUORUM_MAJORITY, QUORUM_NONE };
    for (int p = 0; p < 3; p++) {
        a_ring(5, policies[p]);
        scene_elect(&s, A, 1, set_all(5));
        scene_kill(&s, E);
        for (unsigned kind = 0; kind < EVENT_COUNT; kind++) {
            ask_all_of_a_kind((enum event_kind)kind, A);
            ask_all_of_a_kind((enum event_kind)kind, D);
            ask_all_of_a_kind((enum event_kind)kind, NODE_NONE);
        }
    }
}

static void every_event_has_an_answer_before_anything_happened(void **state) {
    scene_init(&s, 5, QUORUM_MAJORITY);
    for (unsigned kind = 0; kind < EVENT_COUNT; kind++) ask_all_of_a_kind((enum event_kind)kind, B);
}

static void every_reason_has_its_rule_and_guards(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    for (unsigned i = 0; i < WHY_COUNT; i++) {
        struct event event = scene_event(i == WHY_SILENCE ? EVENT_SEND : EVENT_ROLE, B);
        struct event skip = scene_event(EVENT_SKIP, B);
        if (i == WHY_NONE || i == WHY_CLOCK) continue;
        event.why = (enum reason)i;
        event.from = event.origin = B;
        event.to = C;
        ask(&event, i == WHY_SILENCE ? &skip : NULL, NULL);
        assert_true(has(WHY_IS_HELD) || has(WHY_IS_FAILED));
        assert_int_equal(why.rule, reason_table[event.why].rule);
    }
}

static void a_rule_that_is_broken_on_purpose_is_named(void **state) {
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        int named = 0;
        a_ring(3, QUORUM_ACTIVE);
        s.state.elect.broken = rule_break(s.state.elect.broken, (enum rule)i);
        for (unsigned kind = 0; kind < EVENT_COUNT; kind++) {
            struct event event = scene_event((enum event_kind)kind, A);
            event.leader = event.origin = B;
            event.from = A;
            event.to = C;
            event.message = kind % 2 == 0 ? MESSAGE_ELECTION : MESSAGE_LEADER;
            event.why = kind % 2 == 0 ? WHY_LEASE_ENDED : WHY_QUORUM_SIGNED;
            for (unsigned why_row = 0; why_row < WHY_COUNT; why_row++) {
                event.why = (enum reason)why_row;
                ask(&event, NULL, NULL);
                named += has(WHY_IS_NOTE) || has(WHY_IS_BROKEN);
            }
        }
        if (named == 0) fail_msg("no answer names %s", rule_table[i].name);
    }
}

/* ---- guards and their numbers ------------------------------------------------------------ */

static struct event token_event(enum event_kind kind, uint8_t node, uint8_t origin, uint32_t term) {
    struct event event = scene_event(kind, node);
    event.t_us = s.t_us;
    event.message = MESSAGE_LEADER;
    event.from = (uint8_t)((node + 4) % 5);
    event.to = node;
    event.origin = event.leader = origin;
    event.term = term;
    event.id = 1;
    return event;
}

static void a_bound_node_does_not_sign_and_tells_when_it_would(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, set_all(5));
    s.t_us = s.state.node[D].promise_us - 4 * US_PER_MS;
    const struct event deliver = token_event(EVENT_DELIVER, D, C, 2);
    struct event on = token_event(EVENT_SEND, D, C, 2);
    on.from = D;
    on.to = E;
    on.why = WHY_BOUND;
    const struct why_case about = { .event = &deliver, .sent = &deliver, .answer = &on };
    why_event(&s.state, &about, &why);
    says(WHY_IS_FAILED, "free to vote: D has promised its vote to A for another 4.0 ms");
    says(WHY_IS_WHAT_IF, "4.0 ms later D would be free to vote, and would have voted for it");
    says(WHY_IS_SO, "it does not vote for it, but still passes it on");
}

static void a_skip_names_what_is_between(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    scene_command(&s, "cut B > C");
    struct event skip = scene_event(EVENT_SKIP, B);
    skip.to = C;
    ask(&skip, NULL, NULL);
    says(WHY_IS_SO, "the link B > C is cut: the message is lost");
    skip.node = C;
    skip.to = B;
    ask(&skip, NULL, NULL);
    says(WHY_IS_SO, "the link B > C is cut: its answer is lost");
    scene_kill(&s, B);
    ask(&skip, NULL, NULL);
    says(WHY_IS_SO, "B is down");
}

static void a_candidacy_long_after_the_promise_blames_no_single_token(void **state) {
    struct event stand = scene_event(EVENT_STAND, B);
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, set_all(5));
    stand.t_us = s.state.node[B].promise_us + 17 * US_PER_S;
    stand.why = WHY_TURN;
    ask(&stand, NULL, NULL);
    says(WHY_IS_WHAT_IF,
         text_temp("had it promised its vote within the last P = %s, it would not have stood",
                   why_time(s.header.elect.timers.promise_us)));
}

/* ---- what is not true in a run that breaks a rule ------------------------------------------ */

static void breaks(enum rule rule) {
    a_ring(5, QUORUM_MAJORITY);
    s.state.elect.broken = rule_break((struct rule_set){ 0 }, rule);
    s.t_us = 500 * US_PER_MS;
}

static void a_quorum_that_nobody_asked_for_is_not_said_to_be_there(void **state) {
    breaks(RULE_ELECTION_QUORUM);
    struct event role = scene_event(EVENT_ROLE, B), home = scene_event(EVENT_DELIVER, B);
    struct event sent = scene_event(EVENT_SEND, B);
    role.t_us = home.t_us = s.t_us;
    role.role = ROLE_ELECTED;
    role.term = 1;
    role.why = WHY_TOKEN_HOME;
    home.message = sent.message = MESSAGE_ELECTION;
    home.origin = sent.origin = home.to = home.from = sent.from = B;
    sent.signatures = set_of(B);
    ask(&role, &home, &sent);
    assert_null(strstr(why.line[0].text, "with a quorum"));
    says(WHY_IS_FAILED, "passed on by a quorum: 1 of 5 (B), 3 needed");
    says(WHY_IS_BROKEN, "rule election-quorum is broken: rule 2 counts no quorum");

    s.state.elect.broken = rule_break((struct rule_set){ 0 }, RULE_HOME_QUORUM);
    struct event lease = scene_event(EVENT_LEASE, B);
    lease.t_us = s.t_us;
    lease.term = 1;
    lease.until_us = s.t_us + 100 * US_PER_MS;
    lease.signatures = set_of(B);
    lease.why = WHY_QUORUM_SIGNED;
    ask(&lease, NULL, NULL);
    says(WHY_IS_FAILED, "the votes of a quorum: 1 of 5 (B), 3 needed");
    says(WHY_IS_BROKEN, "rule home-quorum is broken: rule 4 takes too few votes");
}

static void a_promise_that_was_not_given_is_not_counted_down(void **state) {
    breaks(RULE_PROMISE);
    struct event sign = token_event(EVENT_SIGN, D, C, 2);
    sign.until_us = s.t_us - 10 * US_PER_MS;
    ask(&sign, NULL, NULL);
    assert_string_equal(why.line[0].text, "D votes for C in term 2 without a promise");
    says(WHY_IS_BROKEN, "rule promise is broken: a vote for another (rule 3) sets no promise");
    says(WHY_IS_SO, "it is free to vote for another at once");
    state_event(&s.state, &sign);
    ask_node(D);
    says(WHY_IS_HELD, "free to vote: D is not bound by its vote for C (--break promise)");
}

/* ---- why a node does not lead ------------------------------------------------------------ */

static void answer_is(uint8_t node, const char *text) {
    ask_node(node);
    assert_true(has(WHY_IS_HELD) || has(WHY_IS_FAILED));
    assert_true(has(WHY_IS_WHAT_IF));
    assert_string_equal(why.line[0].text, text);
}

static void each_standing_has_its_answer(void **state) {
    scene_init(&s, 5, QUORUM_MAJORITY);
    answer_is(A, "A does not lead: it waits for the common start");
    scene_start_all(&s);
    answer_is(B, "B does not lead yet: it is free to vote, and stands in a moment (rule 1)");
    (void)scene_stand(&s, A);
    scene_pass(&s, 40 * US_PER_MS);
    answer_is(A, "A does not lead yet: it stands for election, for 40 ms so far");
    scene_role(&s, A, ROLE_ELECTED, 1, WHY_TOKEN_HOME);
    scene_sign(&s, A, A, 1);
    scene_sign(&s, B, A, 1);
    answer_is(A, "A does not lead yet: it asks for votes in term 1, has 2 of 5 and needs 3");
    scene_beat(&s, A, 1, nodes_of("ABC"));
    s.t_us = s.state.node[A].lease_us - 239 * US_PER_MS;
    answer_is(A, "A leads in term 1 for another 239 ms, by the votes of A, B and C");
    s.t_us = s.state.node[B].promise_us - 120 * US_PER_MS;
    answer_is(
        B, "B does not lead: it has promised its vote to A, leader of term 1, for another 120 ms");
    s.t_us = s.state.node[A].lease_us + 7 * US_PER_MS;
    answer_is(A, "A does not lead: its lease of term 1 ran out 7.0 ms ago");
    const int64_t promise_us = s.state.node[A].promise_us; /* to itself */
    scene_role(&s, A, ROLE_FOLLOWER, 1, WHY_LEASE_ENDED);
    s.t_us = promise_us - 5 * US_PER_MS;
    answer_is(A, "A does not lead yet: it is free to vote, and lets others try before it stands, "
                 "in 5.0 ms (rule 1)");
}

static void the_dead_the_frozen_and_the_revived(void **state) {
    a_ring(5, QUORUM_MAJORITY);
    scene_elect(&s, A, 1, set_all(5));
    scene_command(&s, "stall A");
    scene_tell(&s, scene_event(EVENT_STALL, A));
    s.t_us = s.state.node[A].lease_us - 30 * US_PER_MS;
    answer_is(A, "A still leads in term 1, though stalled: its lease runs for another 30 ms");
    scene_kill(&s, B);
    scene_pass(&s, 250 * US_PER_MS);
    answer_is(A, "A does not lead: it was stalled 1.22 s ago");
    answer_is(B, "B does not lead: it went down 250 ms ago");
    scene_start(&s, B);
    s.t_us = s.state.node[B].promise_us - 60 * US_PER_MS;
    answer_is(B, "B does not lead: its vote may still be promised to A, from before it died, for "
                 "another 60 ms");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_event_has_an_answer),
        cmocka_unit_test(every_event_has_an_answer_before_anything_happened),
        cmocka_unit_test(every_reason_has_its_rule_and_guards),
        cmocka_unit_test(a_rule_that_is_broken_on_purpose_is_named),
        cmocka_unit_test(a_bound_node_does_not_sign_and_tells_when_it_would),
        cmocka_unit_test(a_skip_names_what_is_between),
        cmocka_unit_test(a_candidacy_long_after_the_promise_blames_no_single_token),
        cmocka_unit_test(a_quorum_that_nobody_asked_for_is_not_said_to_be_there),
        cmocka_unit_test(a_promise_that_was_not_given_is_not_counted_down),
        cmocka_unit_test(each_standing_has_its_answer),
        cmocka_unit_test(the_dead_the_frozen_and_the_revived),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
