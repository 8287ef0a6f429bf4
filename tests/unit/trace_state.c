/* Goal: how the ring stands is folded once, and right where two folds once disagreed.
 * Method: events as a run tells them, and questions at a time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "trace.h"

enum { A, B, C, D, E, NODES };
enum { STAND_US = 50000 };

static struct state ring;
static int64_t t_us;
static uint64_t last_id;

static void tell(struct event event) {
    event.t_us = t_us;
    state_event(&ring, &event);
}

static void a_ring(enum quorum_policy policy) {
    const struct elect_config elect = {
        .nodes = NODES,
        .policy = policy,
        .timers = { .stand_us = STAND_US, .lease_us = 100000, .promise_us = 100000 }
    };
    t_us = 0;
    last_id = 0;
    state_init(&ring, &elect);
    for (uint8_t i = 0; i < NODES; i++) {
        tell((struct event){ .kind = EVENT_START, .node = i, .leader = NODE_NONE });
    }
    t_us = 10000;
}

static void stand(uint8_t node) {
    tell((struct event){ .kind = EVENT_STAND, .node = node });
}

static struct event election(enum event_kind kind, uint8_t from, uint8_t to, uint8_t origin) {
    return (struct event){ .kind = kind,
                           .node = kind == EVENT_SEND ? from : to,
                           .message = MESSAGE_ELECTION,
                           .from = from,
                           .to = to,
                           .origin = origin,
                           .id = last_id };
}

static uint64_t send(uint8_t from, uint8_t to, uint8_t origin, bool direct) {
    last_id++;
    struct event event = election(EVENT_SEND, from, to, origin);
    event.direct = direct;
    tell(event);
    return last_id;
}

static void drop(uint8_t from, uint8_t to, uint8_t origin, bool direct, enum drop_reason reason) {
    struct event event = election(EVENT_DROP, from, to, origin);
    event.direct = direct;
    event.reason = reason;
    tell(event);
}

static bool is_candidate(uint8_t node) {
    return state_status(&ring, node, t_us) == STATUS_STANDING;
}

static void a_token_that_came_home_in_vain_ends_its_candidacy(void **state) {
    a_ring(QUORUM_MAJORITY);
    stand(D);
    (void)send(D, E, D, false);
    assert_true(is_candidate(D));
    (void)send(E, D, D, false);
    assert_true(is_candidate(D));
    drop(E, D, D, false, DROP_NO_QUORUM);
    assert_false(is_candidate(D));
    assert_int_equal(state_status(&ring, D, t_us), STATUS_FOLLOWER);
}

static void a_hop_that_the_channel_lost_is_tried_again(void **state) {
    a_ring(QUORUM_MAJORITY);
    stand(B);
    (void)send(B, C, B, false);
    drop(B, C, B, false, DROP_PARTITION);
    assert_true(is_candidate(B));
    drop(B, C, B, false, DROP_UNANSWERED);
    assert_false(is_candidate(B));
}

static void who_asks_directly_is_a_candidate_while_an_answer_may_come(void **state) {
    a_ring(QUORUM_MAJORITY);
    stand(C);
    (void)send(C, D, C, true);
    (void)send(C, E, C, true);
    drop(C, D, C, true, DROP_DOWN);
    assert_true(is_candidate(C));
    const uint64_t answer = send(E, C, C, true);
    struct event home = election(EVENT_DELIVER, E, C, C);
    home.id = answer;
    tell(home); /* too few, and nobody else will answer */
    assert_false(is_candidate(C));
}

static void the_last_answer_that_makes_a_quorum_leaves_no_moment_without_a_role(void **state) {
    a_ring(QUORUM_NONE);
    stand(D);
    (void)send(D, E, D, true);
    const uint64_t answer = send(E, D, D, true);
    struct event home = election(EVENT_DELIVER, E, D, D);
    home.id = answer;
    tell(home);
    assert_true(is_candidate(D));
    tell((struct event){ .kind = EVENT_ROLE, .node = D, .role = ROLE_ELECTED, .term = 1 });
    assert_int_equal(state_status(&ring, D, t_us), STATUS_ELECTED);
}

static void after_its_time_a_candidacy_is_over_whatever_became_of_it(void **state) {
    a_ring(QUORUM_MAJORITY);
    stand(B);
    (void)send(B, C, B, false);
    t_us += STAND_US - 1;
    assert_true(is_candidate(B));
    t_us++;
    assert_false(is_candidate(B));
}

static void lead(uint8_t node, uint32_t term) {
    tell((struct event){ .kind = EVENT_ROLE, .node = node, .role = ROLE_LEADER, .term = term });
    tell((struct event){
        .kind = EVENT_LEASE, .node = node, .term = term, .until_us = t_us + 100000 });
}

static void follow(uint8_t node, uint8_t leader, uint32_t term) {
    struct event event = {
        .kind = EVENT_SIGN, .node = node, .leader = leader, .term = term, .until_us = t_us + 100000
    };
    tell(event);
    event.kind = EVENT_FOLLOW;
    tell(event);
}

static void the_dead_and_the_frozen_are_not_asked_whom_they_follow(void **state) {
    a_ring(QUORUM_MAJORITY);
    lead(A, 1);
    for (uint8_t i = B; i < NODES; i++) follow(i, A, 1);
    assert_int_equal(state_agreed(&ring, set_all(NODES), t_us), A);
    tell((struct event){ .kind = EVENT_STOP, .node = B });
    assert_int_equal(state_agreed(&ring, set_all(NODES), t_us), A);
    assert_int_equal(state_agreed(&ring, set_of(B), t_us), NODE_NONE); /* nobody is left to ask */
    tell((struct event){ .kind = EVENT_STALL, .node = C });
    assert_int_equal(state_agreed(&ring, set_of(C), t_us), NODE_NONE);
    assert_int_equal(state_agreed(&ring, set_of(D), t_us), A); /* though A is not among them */
    t_us += 100000;
    assert_int_equal(state_agreed(&ring, set_of(D), t_us), NODE_NONE);
}

/* A signature for another ends what a node acknowledged before, even until it says so. */
static void who_has_signed_for_another_no_longer_acknowledges_the_old_leader(void **state) {
    a_ring(QUORUM_MAJORITY);
    lead(A, 1);
    follow(D, A, 1);
    assert_int_equal(state_acknowledged(&ring, D, t_us), A);
    tell((struct event){
        .kind = EVENT_SIGN, .node = D, .leader = B, .term = 2, .until_us = t_us + 100000 });
    assert_int_equal(state_acknowledged(&ring, D, t_us), NODE_NONE);
}

static void events_of_nobody_do_no_harm(void **state) {
    a_ring(QUORUM_ACTIVE);
    for (unsigned kind = 0; kind < EVENT_COUNT; kind++) {
        tell((struct event){ .kind = (enum event_kind)kind,
                             .node = NODE_NONE,
                             .from = NODE_NONE,
                             .to = NODE_NONE,
                             .origin = NODE_NONE,
                             .leader = NODE_NONE,
                             .id = 1,
                             .property = 0xff,
                             .until_us = INT64_MAX,
                             .command = { .kind = COMMAND_CUT, .x = NODE_NONE, .y = 12 } });
    }
    assert_int_equal(ring.events, NODES + EVENT_COUNT);
    assert_true(set_equal(state_live(&ring), set_all(NODES)));
}

/* ---- who can act ------------------------------------------------------------------------ */

static void lead_until(uint8_t node, int64_t until_us) {
    tell((struct event){ .kind = EVENT_ROLE, .node = node, .role = ROLE_LEADER, .term = 1 });
    tell((struct event){ .kind = EVENT_LEASE, .node = node, .term = 1, .until_us = until_us });
}

static void expect_outage(int64_t from_us, int64_t length_us, const char *says) {
    char buffer[80];
    struct text text = text_in(buffer, sizeof buffer);
    const struct outage longest = state_availability(&ring, t_us).longest;
    assert_int_equal(longest.from_us, from_us);
    assert_int_equal(longest.length_us, length_us);
    outage_say(&longest, &text);
    assert_string_equal(buffer, says);
}

static void a_frozen_leader_does_not_act_whatever_its_lease(void **state) {
    a_ring(QUORUM_MAJORITY);
    lead_until(A, 9000000);
    expect_outage(0, 10000, " from 0.000 s on: the run began");
    t_us = 1000000;
    tell((struct event){ .kind = EVENT_STALL, .node = A });
    t_us = 6000000;
    expect_outage(1000000, 5000000, " from 1.000 s on: A was stalled"); /* and still is */
    lead_until(B, 9000000);
    t_us = 7000000;
    assert_int_equal(state_availability(&ring, t_us).split_us, 0);
    tell((struct event){ .kind = EVENT_WAKE, .node = A });
    t_us = 7500000;
    expect_outage(1000000, 5000000, " from 1.000 s on: A was stalled");
    assert_int_equal(state_availability(&ring, t_us).split_us, 500000);
}

static void nor_does_one_whose_lease_is_over_or_who_is_down(void **state) {
    a_ring(QUORUM_MAJORITY);
    lead_until(A, 100000);
    t_us = 400000; /* nothing is told of its end */
    expect_outage(100000, 300000, " from 0.100 s on: A's lease ran out");
    lead_until(B, 500000);
    lead_until(C, 600000);
    t_us = 700000;
    assert_int_equal(state_availability(&ring, t_us).split_us, 100000);
    assert_int_equal(state_availability(&ring, t_us).last.from_us, 600000);
    assert_int_equal(state_availability(&ring, t_us).leaderless_us, 10000 + 300000 + 100000);
    lead_until(B, TIME_NEVER);
    tell((struct event){ .kind = EVENT_STOP, .node = B });
    t_us = 1700000;
    lead_until(C, TIME_NEVER);
    expect_outage(700000, 1000000, " from 0.700 s on: B went down");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_token_that_came_home_in_vain_ends_its_candidacy),
        cmocka_unit_test(a_hop_that_the_channel_lost_is_tried_again),
        cmocka_unit_test(who_asks_directly_is_a_candidate_while_an_answer_may_come),
        cmocka_unit_test(the_last_answer_that_makes_a_quorum_leaves_no_moment_without_a_role),
        cmocka_unit_test(after_its_time_a_candidacy_is_over_whatever_became_of_it),
        cmocka_unit_test(the_dead_and_the_frozen_are_not_asked_whom_they_follow),
        cmocka_unit_test(who_has_signed_for_another_no_longer_acknowledges_the_old_leader),
        cmocka_unit_test(events_of_nobody_do_no_harm),
        cmocka_unit_test(a_frozen_leader_does_not_act_whatever_its_lease),
        cmocka_unit_test(nor_does_one_whose_lease_is_over_or_who_is_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
