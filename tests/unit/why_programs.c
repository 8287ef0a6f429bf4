/* Goal: of nodes that are other people's programs a person is told what they say, and no rule of
 * the built-in election. Method: events by hand, folded into a view. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "why/why_lines.h"

static const struct trace_header header = {
    .elect = { .nodes = 3, .policy = QUORUM_NONE, .programs = true, .timers = { .hop_us = 5000 } },
    .programs = { .command = "raft" },
};

static struct state ring;
static struct view view;
static int64_t now_us;
static uint64_t last_id;

static struct event event_of(enum event_kind kind, uint8_t node) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.t_us = now_us;
    event.kind = kind;
    event.node = node;
    event.term = TERM_NONE;
    event.leader = NODE_NONE;
    return event;
}

static void put(struct event event) {
    event.seq = view.state->events + 1;
    view_event(&view, &event);
    state_event(&ring, &event);
}

static void role(uint8_t node, const char *word, uint32_t term) {
    struct event event = event_of(EVENT_ROLE, node);
    text_copy(event.word, sizeof event.word, word);
    event.role = role_by_name(word);
    event.term = term;
    put(event);
    if (event.role != ROLE_LEADER) return;
    event = event_of(EVENT_LEASE, node);
    event.term = term;
    event.until_us = TIME_NEVER;
    put(event);
}

static void follow(uint8_t node, uint8_t leader) {
    struct event event = event_of(EVENT_FOLLOW, node);
    event.leader = leader;
    put(event);
}

static void send(uint8_t from, uint8_t to, const char *type) {
    struct event event = event_of(EVENT_SEND, from);
    event.from = from;
    event.to = to;
    event.id = ++last_id;
    text_copy(event.word, sizeof event.word, type);
    put(event);
    event.kind = EVENT_DELIVER;
    event.node = to;
    put(event);
}

static void command(const char *text) {
    struct event event = event_of(EVENT_COMMAND, NODE_NONE);
    REQUIRE(command_parse(text, 3, &event.command));
    put(event);
}

/* A leads term 1, and has for a while. */
static int begin(void **state) {
    now_us = 0;
    last_id = 0;
    state_init(&ring, &header.elect);
    view_init(&view, &header, &ring);
    for (uint8_t node = 0; node < 3; node++) put(event_of(EVENT_START, node));
    for (uint8_t node = 0; node < 3; node++) role(node, "follower", 0);
    now_us = 200000;
    for (uint8_t to = 1; to < 3; to++) send(0, to, "ask");
    role(0, "candidate", 1);
    now_us += 10000;
    role(0, "leader", 1);
    for (uint8_t node = 1; node < 3; node++) follow(node, 0);
    for (int i = 0; i < 20; i++) {
        now_us += 50000;
        for (uint8_t to = 1; to < 3; to++) send(0, to, "beat");
    }
    return 0;
}

static void told(const char *expected) {
    char words[400];
    struct text text = text_in(words, sizeof words);
    struct story story = view.story;
    story_time(&story, view.state, now_us);
    for (int i = 0; i < story.count; i++) {
        if (i > 0) text_add(&text, "; ");
        story_step_say_short(&story.step[i], &text);
    }
    assert_string_equal(words, expected);
}

static void summary(const char *expected) {
    struct summary out;
    beliefs_summary(view.state, now_us, &out);
    assert_string_equal(out.says, expected);
}

static void an_election_is_told_by_roles_alone(void **state) {
    told("all start; A is a candidate; A leads term 1; BC follow A");
    summary("all 3 nodes agree that A leads");
    put(event_of(EVENT_STOP, 0));
    summary("B and C still follow A, which is down");
    now_us += 200000;
    role(1, "candidate", 2);
    follow(1, NODE_NONE);
    summary("B wants to lead term 2");
    now_us += 10000;
    role(1, "leader", 2);
    follow(2, 1);
    told("A is killed; B is a candidate; B leads term 2; C follows B");
    summary("the 2 nodes that run agree that B leads");
}

static void an_old_leader_that_has_not_heard_is_no_split_brain(void **state) {
    command("partition A | B C");
    now_us += 200000;
    role(1, "candidate", 2);
    role(1, "leader", 2);
    const struct node_set both = beliefs_leaders(view.state, now_us);
    assert_int_equal(set_count(both), 2);
    assert_true(beliefs_old_leaders_linger(view.state, both));
    summary("A does no harm: 1 of 3 nodes back it, too few to commit");
    told("cut: A | BC; B is a candidate; B leads term 2; two leaders");
    role(2, "leader", 2);
    assert_false(beliefs_old_leaders_linger(view.state, beliefs_leaders(view.state, now_us)));
}

static void an_old_leader_does_harm_until_a_majority_knows_the_new_term(void **state) {
    role(1, "leader", 2);
    summary("A can do harm: a majority still backs the old term");
    now_us += 1000;
    role(2, "follower", 2);
    summary("A does no harm: 1 of 3 nodes back it, too few to commit");
    assert_int_equal(state_availability(&ring, now_us + 5000).harm_us, 1000);
    assert_int_equal(state_availability(&ring, now_us + 5000).split_us, 6000);
}

static void who_is_elected_by_a_minority_needs_no_majority_to_do_harm(void **state) {
    command("partition A B | C");
    now_us += 1000;
    role(2, "candidate", 2);
    role(2, "leader", 2);
    summary("A can do harm: here a leader needs no majority");
    assert_int_equal(state_availability(&ring, now_us + 5000).harm_us, 5000);
}

static void who_is_stalled_leads_nobody_beside_another(void **state) {
    put(event_of(EVENT_STALL, 0));
    summary("A is stalled, and led when it froze");
    role(1, "leader", 2);
    assert_true(set_equal(beliefs_leaders(view.state, now_us), set_of(1)));
}

static void an_end_is_one_beat(void **state) {
    struct event error = event_of(EVENT_ERROR, 1);
    error.ended = true;
    text_copy(error.text, sizeof error.text, "B ended by itself with status 1");
    put(error);
    put(event_of(EVENT_STOP, 1));
    told("B has ended; A still leads");
    assert_string_equal(view.reported[1].error, error.text);
}

static void only_what_a_steady_node_repeats_is_routine(void **state) {
    assert_true(view_is_routine(&view, 0, "beat", now_us));
    assert_false(view_is_routine(&view, 0, "ask", now_us));
    now_us += 1000;
    role(1, "leader", 2); /* its first beat is news */
    assert_false(view_is_routine(&view, 1, "beat", now_us));
    assert_true(view_is_routine(&view, 1, "beat", now_us + 1));
}

static void a_message_to_all_is_one_line_of_the_log(void **state) {
    const int before = view_log_count(&view);
    for (int again = 0; again < 3; again++) {
        now_us += 1000;
        for (uint8_t to = 0; to < 2; to++) send(2, to, "ask");
    }
    assert_int_equal(view_log_count(&view), before + 1);
    assert_int_equal(view_log_at(&view, 0)->times, 3);
    assert_true(set_equal(view_log_at(&view, 0)->to, set_with(set_of(0), 1)));
}

static void a_node_answers_in_its_own_words(void **state) {
    struct why why;
    struct event store = event_of(EVENT_STORE, 2);
    text_copy(store.text, sizeof store.text, "[1,\"A\"]");
    put(store);
    struct event looks = event_of(EVENT_ROLE, 2);
    text_copy(looks.word, sizeof looks.word, "looking");
    text_copy(looks.text, sizeof looks.text, "too quiet here");
    put(looks);
    now_us += 12000;
    why_node(&view, 2, now_us, &why);
    assert_string_equal(why.line[0].text, "C follows A");
    assert_string_equal(why.line[1].label, "role");
    assert_string_equal(why.line[1].text, "looking since 0.000 s");
    assert_string_equal(why.line[2].text, "too quiet here");
    assert_string_equal(why.line[why.count - 1].text, "[1,\"A\"], 12 ms ago");
}

int main(void) {
    struct CMUnitTest tests[] = {
        cmocka_unit_test(an_election_is_told_by_roles_alone),
        cmocka_unit_test(an_old_leader_that_has_not_heard_is_no_split_brain),
        cmocka_unit_test(an_old_leader_does_harm_until_a_majority_knows_the_new_term),
        cmocka_unit_test(who_is_elected_by_a_minority_needs_no_majority_to_do_harm),
        cmocka_unit_test(who_is_stalled_leads_nobody_beside_another),
        cmocka_unit_test(an_end_is_one_beat),
        cmocka_unit_test(only_what_a_steady_node_repeats_is_routine),
        cmocka_unit_test(a_message_to_all_is_one_line_of_the_log),
        cmocka_unit_test(a_node_answers_in_its_own_words),
    };
    for (size_t i = 0; i < sizeof tests / sizeof tests[0]; i++) {
        tests[i].setup_func = begin;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
