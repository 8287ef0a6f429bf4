/* Goal: the model of the space-time diagram says what the events said.  Method: events written
 * by hand. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tui/pages/diagram.h"
#include "trace_scene.h"

enum { A, B, C, D, E };

static struct scene s;
static struct history history;
static struct moment moment;
static struct diagram w;
static struct arrow picked;

static void tell(struct event event) {
    event.t_us = s.t_us;
    event.seq = ++s.seq;
    history_add(&history, &event);
}

static void begin(void) {
    scene_init(&s, 5, QUORUM_MAJORITY);
    s.header.elect.timers.hop_us = 1000;
    assert_true(history_open(&history, &s.header));
    for (uint8_t i = 0; i < 5; i++) tell(scene_event(EVENT_START, i));
}

static int end(void **state) {
    history_close(&history);
    return 0;
}

static struct event message(enum event_kind kind, uint64_t id, uint8_t from, uint8_t to) {
    struct event event = scene_event(kind, kind == EVENT_SEND ? from : to);
    event.id = id;
    event.from = from;
    event.to = to;
    event.origin = A;
    event.message = MESSAGE_LEADER;
    event.term = 1;
    return event;
}

static void look(int64_t top_us, int64_t row_us, int rows) {
    w.top_us = top_us;
    w.row_us = row_us;
    w.rows = rows;
    w.now_us = s.t_us;
    w.acks = false;
    diagram_fill(&w, &history, history.count, &moment);
}

static void at(int64_t t_us) {
    s.t_us = t_us;
}

/* ---- messages ---------------------------------------------------------------------- */

static void a_message_goes_from_its_send_to_its_arrival(void **state) {
    begin();
    at(1000);
    tell(message(EVENT_SEND, 7, A, B));
    at(3000);
    tell(message(EVENT_DELIVER, 7, A, B));
    at(9000);
    look(0, 1000, 10);
    assert_int_equal(w.arrow_count, 1);
    assert_int_equal(w.arrow[0].sent.sent_us, 1000);
    assert_int_equal(w.arrow[0].end_us, 3000);
    assert_int_equal(w.arrow[0].fate, FATE_ARRIVED);
    /* also where only its end is in the window, and where only its beginning is */
    look(2000, 1000, 5);
    assert_int_equal(w.arrow_count, 1);
    assert_int_equal(w.arrow[0].sent.sent_us, 1000);
    assert_int_equal(w.arrow[0].end_us, 3000);
    look(0, 1000, 2);
    assert_int_equal(w.arrow_count, 1);
    assert_int_equal(w.arrow[0].end_us, 3000);
    look(4000, 1000, 5);
    assert_int_equal(w.arrow_count, 0);
}

static void a_loss_and_a_discard_keep_their_reasons(void **state) {
    begin();
    at(1000);
    tell(message(EVENT_SEND, 1, A, B));
    tell(message(EVENT_SEND, 2, B, C));
    at(2000);
    struct event lost = message(EVENT_DROP, 1, A, B);
    lost.reason = DROP_PARTITION;
    tell(lost);
    tell(message(EVENT_DELIVER, 2, B, C));
    struct event discarded = message(EVENT_DROP, 2, B, C);
    discarded.reason = DROP_WORSE;
    tell(discarded);
    at(4000); /* and the sender gives up */
    lost.reason = DROP_UNANSWERED;
    tell(lost);
    look(0, 1000, 10);
    assert_int_equal(w.arrow[0].fate, FATE_LOST);
    assert_int_equal(w.arrow[0].end_us, 2000);
    assert_int_equal(w.arrow[0].reason, DROP_PARTITION);
    assert_int_equal(w.arrow[1].fate, FATE_DISCARDED);
    assert_int_equal(w.arrow[1].reason, DROP_WORSE);

    /* the same when one is picked where it is dropped */
    assert_true(diagram_message(&history, history.count, history.count - 2, &picked));
    assert_int_equal(picked.sent.sent_us, 1000);
    assert_int_equal(picked.fate, FATE_DISCARDED);
    assert_false(diagram_message(&history, history.count, 0, &picked)); /* a START */
}

static void what_its_sender_gives_up_arrives_when_it_does(void **state) {
    begin();
    at(1000);
    const size_t number = history.count;
    tell(message(EVENT_SEND, 1, A, B));
    at(2000);
    struct event given_up = message(EVENT_DROP, 1, A, B);
    given_up.reason = DROP_UNANSWERED;
    tell(given_up);
    at(5000);
    tell(message(EVENT_DELIVER, 1, A, B));
    look(0, 1000, 10);
    assert_int_equal(w.arrow[0].fate, FATE_ARRIVED);
    assert_int_equal(w.arrow[0].end_us, 5000);
    assert_true(diagram_message(&history, history.count, number, &picked));
    assert_int_equal(picked.fate, FATE_ARRIVED);
    assert_int_equal(picked.end_us, 5000);
}

static void what_is_under_way_ends_in_the_future(void **state) {
    begin();
    at(1000);
    tell(message(EVENT_SEND, 1, A, B));
    at(1400);
    look(0, 500, 10);
    assert_int_equal(w.arrow[0].fate, FATE_UNDER_WAY);
    assert_int_equal(w.arrow[0].end_us, 2000); /* one hop */
    at(5000);                                  /* later than any hop takes */
    look(0, 500, 20);
    assert_true(w.arrow[0].end_us > 5000);
}

static void the_future_of_the_playhead_is_not_shown(void **state) {
    begin();
    at(1000);
    tell(message(EVENT_SEND, 1, A, B));
    const size_t shown = history.count;
    at(2000);
    tell(message(EVENT_DELIVER, 1, A, B));
    tell(scene_event(EVENT_STOP, C));
    w.top_us = 0;
    w.row_us = 500;
    w.rows = 10;
    w.now_us = 1500;
    w.acks = false;
    diagram_fill(&w, &history, shown, &moment);
    assert_int_equal(w.arrow[0].fate, FATE_UNDER_WAY);
    assert_int_equal(w.cell[C][9].status, STATUS_FOLLOWER);
}

/* ---- lanes -------------------------------------------------------------------------- */

static void a_lease_is_a_bar_that_ends_where_it_runs_out(void **state) {
    begin();
    at(2000);
    struct event role = scene_event(EVENT_ROLE, A);
    role.role = ROLE_LEADER;
    role.term = 1;
    tell(role);
    struct event lease = scene_event(EVENT_LEASE, A);
    lease.until_us = 6000;
    tell(lease);
    struct event sign = scene_event(EVENT_SIGN, B);
    sign.leader = A;
    sign.until_us = 5000;
    tell(sign);
    at(12000);
    look(0, 1000, 10);
    assert_int_equal(w.cell[A][1].status, STATUS_FOLLOWER);
    for (int row = 2; row < 6; row++) assert_int_equal(w.cell[A][row].status, STATUS_LEADER);
    for (int row = 6; row < 10; row++) assert_int_equal(w.cell[A][row].status, STATUS_LAPSED);
    assert_false(w.cell[B][1].promised);
    assert_true(w.cell[B][2].promised && w.cell[B][4].promised);
    assert_false(w.cell[B][5].promised);
    /* the lanes' state above the window is known, too */
    look(8000, 1000, 4);
    assert_int_equal(w.cell[A][0].status, STATUS_LAPSED);
}

static void another_history_is_not_mixed_up_with_the_last(void **state) {
    begin();
    at(1000);
    tell(scene_event(EVENT_STOP, A));
    at(9000);
    look(5000, 1000, 4);
    assert_int_equal(w.cell[A][0].status, STATUS_DOWN);
    history_close(&history);
    begin(); /* at the same address */
    at(2000);
    tell(scene_event(EVENT_STOP, B));
    at(9000);
    look(5000, 1000, 4);
    assert_int_equal(w.cell[A][0].status, STATUS_FOLLOWER);
    assert_int_equal(w.cell[B][0].status, STATUS_DOWN);
}

/* ---- picking -------------------------------------------------------------------------- */

static void hop(uint64_t id, uint8_t from, uint8_t to) {
    tell(message(EVENT_SEND, id, from, to));
    s.t_us += 1000;
    tell(message(EVENT_DELIVER, id, from, to));
    if (to == A) return;
    struct event sign = scene_event(EVENT_SIGN, to);
    sign.leader = A;
    sign.term = 1;
    tell(sign);
}

static void picking_walks_over_the_events_of_a_lane(void **state) {
    begin();
    hop(1, A, B);
    struct event ack = message(EVENT_SEND, 9, B, A);
    ack.message = MESSAGE_HOPACK;
    tell(ack);
    hop(2, B, C);
    size_t found = history.count;
    struct event event;
    assert_true(diagram_step(&history, history.count, B, false, false, &found));
    history_get(&history, found, &event);
    assert_int_equal(event.id, 2); /* it sent that */
    assert_true(diagram_step(&history, history.count, B, false, false, &found));
    history_get(&history, found, &event);
    assert_int_equal(event.kind, EVENT_SIGN); /* over the acknowledgement */
    assert_true(diagram_step(&history, history.count, B, true, true, &found));
    history_get(&history, found, &event);
    assert_int_equal(event.id, 9);
    found = history.first;
    assert_false(diagram_step(&history, history.count, B, false, false, &found));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(a_message_goes_from_its_send_to_its_arrival, end),
        cmocka_unit_test_teardown(a_loss_and_a_discard_keep_their_reasons, end),
        cmocka_unit_test_teardown(what_its_sender_gives_up_arrives_when_it_does, end),
        cmocka_unit_test_teardown(what_is_under_way_ends_in_the_future, end),
        cmocka_unit_test_teardown(the_future_of_the_playhead_is_not_shown, end),
        cmocka_unit_test_teardown(a_lease_is_a_bar_that_ends_where_it_runs_out, end),
        cmocka_unit_test_teardown(another_history_is_not_mixed_up_with_the_last, end),
        cmocka_unit_test_teardown(picking_walks_over_the_events_of_a_lane, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
