/* Goal: a moment of the past looks as it looked then, however one got there. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "tui/playhead.h"

enum { MANY = 12000, STEP_US = 1000 };

static struct trace_header header;
static struct playhead playhead;
static struct event told[MANY + 100];
static size_t count;
static struct state ring;
static struct view fresh;

static struct event *tell(enum event_kind kind, uint8_t node, int64_t t_us) {
    struct event *event = &told[count];
    memset(event, 0, sizeof *event);
    event->kind = kind;
    event->node = node;
    event->leader = NODE_NONE;
    event->t_us = t_us;
    event->seq = ++count;
    return event;
}

static void open_past(bool recorded) {
    const struct timers wanted = { .drift_ppm = DRIFT_PPM_DEFAULT };
    const uint8_t order[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    memset(&header, 0, sizeof header);
    header.elect.nodes = 3;
    header.elect.policy = QUORUM_ACTIVE;
    header.elect.timers = timers_derive(3, QUORUM_ACTIVE, &wanted);
    memcpy(header.ring, order, sizeof header.ring);
    elect_ring(&header.elect, order, 3);
    count = 0;
    assert_true(playhead_open(&playhead, &header, recorded));
}

static void add_all(void) {
    for (size_t i = 0; i < count; i++) playhead_add(&playhead, &told[i]);
}

static void lead(uint8_t node, uint32_t term, int64_t t_us) {
    struct event *event = tell(EVENT_ROLE, node, t_us);
    event->role = ROLE_LEADER;
    event->why = WHY_QUORUM_SIGNED;
    event->term = term;
    event = tell(EVENT_LEASE, node, t_us);
    event->term = term;
    event->until_us = t_us + US_PER_S;
}

/* 0 start x3, 10 A leads, 20 kill A, 30 B leads, 40 violation, 50 C starts anew */
static void open_story(bool recorded) {
    open_past(recorded);
    for (uint8_t i = 0; i < 3; i++) (void)tell(EVENT_START, i, 0);
    lead(0, 1, 10 * STEP_US);
    tell(EVENT_COMMAND, NODE_NONE, 20 * STEP_US)->command =
        (struct command){ .kind = COMMAND_KILL, .who = set_of(0), .x = NODE_NONE, .y = NODE_NONE };
    (void)tell(EVENT_STOP, 0, 20 * STEP_US);
    lead(1, 2, 30 * STEP_US);
    tell(EVENT_SIGN, 2, 40 * STEP_US)->term = 2;
    tell(EVENT_VIOLATION, 2, 40 * STEP_US)->property = PROPERTY_S1;
    (void)tell(EVENT_START, 2, 50 * STEP_US);
    add_all();
}

/* Thousands of events, so that views are kept and memory alone does not hold all. */
static void open_long(void) {
    open_past(true);
    for (size_t i = 0; i < MANY; i++) {
        const uint8_t node = (uint8_t)(i % 3);
        const int64_t t_us = (int64_t)i * STEP_US;
        if (i % 50 == 0) lead(node, (uint32_t)i + 1, t_us);
        else (void)tell(i % 7 == 0 ? EVENT_STAND : EVENT_SIGN, node, t_us);
        if (count >= MANY) break;
    }
    add_all();
}

static void assert_looks_as_then(void) {
    state_init(&ring, &header.elect);
    view_init(&fresh, &header, &ring);
    for (size_t i = 0; i < playhead.folded; i++) {
        view_event(&fresh, &told[i]);
        state_event(&ring, &told[i]);
    }
    const struct view *seen = playhead_view(&playhead);
    assert_int_equal(seen->state->events, fresh.state->events);
    assert_int_equal(seen->state->now_us, fresh.state->now_us);
    assert_int_equal(seen->state->elections, fresh.state->elections);
    assert_int_equal(seen->violations, fresh.violations);
    assert_int_equal(seen->notable_count, fresh.notable_count);
    for (int i = 0; i < 3; i++) {
        assert_int_equal(seen->state->node[i].live, fresh.state->node[i].live);
        assert_int_equal(seen->state->node[i].role, fresh.state->node[i].role);
        assert_int_equal(seen->state->node[i].term, fresh.state->node[i].term);
        assert_int_equal(seen->state->node[i].lease_us, fresh.state->node[i].lease_us);
        assert_int_equal(seen->state->node[i].stood_us, fresh.state->node[i].stood_us);
    }
    const int lines = view_log_count(&fresh);
    assert_int_equal(view_log_count(seen), lines);
    for (int i = 0; i < lines; i++) {
        const struct view_line *a = view_log_at(seen, i), *b = view_log_at(&fresh, i);
        assert_int_equal(a->event.seq, b->event.seq);
        assert_int_equal(a->times, b->times);
    }
}

/* ---- the same view, whatever the way there -------------------------------------- */

static void long_histories_fold_alike_in_both_directions(void **state) {
    static const int64_t stops[] = { 11000, 10990, 9000, 6500, 6499, 6600, 2, 0, 11999, 100, 5000 };
    open_long();
    for (size_t i = 0; i < sizeof stops / sizeof stops[0]; i++) {
        playhead_to(&playhead, stops[i] * STEP_US);
        assert_looks_as_then();
        for (int step = 0; step < 3; step++) {
            if (playhead_jump(&playhead, JUMP_EVENT, false, 0)) assert_looks_as_then();
        }
    }
    playhead_close(&playhead);
}

/* ---- jumps ------------------------------------------------------------------------ */

static void the_step_before_things_go_wrong_is_found(void **state) {
    open_story(true);
    assert_true(playhead_before_violation(&playhead));
    assert_int_equal(playhead.t_us, 30 * STEP_US);
    assert_int_equal(playhead_view(&playhead)->violations, 0);
    assert_looks_as_then();
    assert_true(playhead_jump(&playhead, JUMP_EVENT, true, 0));
    assert_int_equal(playhead_view(&playhead)->violations, 1);
    playhead_close(&playhead);
    open_long();
    assert_false(playhead_before_violation(&playhead));
    playhead_close(&playhead);
}

/* A message from `from` is delivered to `node`, which acknowledges it. */
static void deliver(uint8_t from, uint8_t node, int64_t t_us) {
    struct event *event = tell(EVENT_DELIVER, node, t_us);
    event->from = from;
    event->to = node;
    event->message = MESSAGE_LEADER;
    event = tell(EVENT_SEND, node, t_us);
    event->message = MESSAGE_HOPACK;
    event = tell(EVENT_DELIVER, from, t_us);
    event->message = MESSAGE_HOPACK;
}

static void it_is_the_step_before_the_whole_step_that_went_wrong(void **state) {
    open_past(true);
    for (uint8_t i = 0; i < 3; i++) (void)tell(EVENT_START, i, 0);
    lead(0, 1, 10 * STEP_US);
    deliver(1, 2, 10 * STEP_US);
    (void)tell(EVENT_SIGN, 2, 10 * STEP_US);
    const size_t good = count;
    deliver(2, 1, 10 * STEP_US); /* all at one moment, as in a path of the explorer */
    lead(1, 2, 10 * STEP_US);
    tell(EVENT_VIOLATION, NODE_NONE, 10 * STEP_US)->property = PROPERTY_S2;
    (void)tell(EVENT_DUTY, 1, 10 * STEP_US);
    add_all();
    assert_true(playhead_before_violation(&playhead));
    assert_int_equal(playhead.folded, good);
    assert_int_equal(playhead_view(&playhead)->state->node[1].role, ROLE_FOLLOWER);
    assert_looks_as_then();
    assert_true(playhead_jump(&playhead, JUMP_MARK, true, 0));
    assert_int_equal(playhead_view(&playhead)->state->node[1].role, ROLE_LEADER);
    assert_true(playhead_jump(&playhead, JUMP_MARK, true, 0));
    assert_int_equal(playhead_view(&playhead)->violations, 1);
    playhead_close(&playhead);
}

static void a_command_that_goes_wrong_at_once_is_before_it(void **state) {
    open_past(true);
    for (uint8_t i = 0; i < 3; i++) (void)tell(EVENT_START, i, 0);
    const size_t good = count;
    tell(EVENT_COMMAND, NODE_NONE, STEP_US)->command =
        (struct command){ .kind = COMMAND_KILL, .who = set_of(0), .x = NODE_NONE, .y = NODE_NONE };
    (void)tell(EVENT_STOP, 0, STEP_US);
    tell(EVENT_VIOLATION, NODE_NONE, STEP_US)->property = PROPERTY_S7;
    add_all();
    assert_true(playhead_before_violation(&playhead));
    assert_int_equal(playhead.folded, good);
    playhead_close(&playhead);
}

static void a_livelock_of_the_explorer_opens_where_it_begins(void **state) {
    open_past(true);
    header.engine = ENGINE_CHECK;
    for (uint8_t i = 0; i < 3; i++) (void)tell(EVENT_START, i, 0);
    const size_t good = count;
    struct command note = { .kind = COMMAND_NOTE, .x = NODE_NONE, .y = NODE_NONE };
    tell(EVENT_COMMAND, NODE_NONE, STEP_US)->command = note;
    for (int i = 0; i < 30; i++) (void)tell(EVENT_STAND, 1, (2 + i) * STEP_US);
    tell(EVENT_VIOLATION, NODE_NONE, 40 * STEP_US)->property = PROPERTY_L1;
    add_all();
    assert_true(playhead_before_violation(&playhead));
    assert_int_equal(playhead.folded, good);
    playhead_close(&playhead);
}

/* ---- live or recorded, playing or held ------------------------------------------------ */

static void a_stretch_of_time_is_entered_at_the_mark_it_is_drawn_with(void **state) {
    open_story(true);
    playhead_to_mark(&playhead, 15 * STEP_US, 35 * STEP_US);
    assert_int_equal(playhead.t_us, 20 * STEP_US); /* the kill, and not B leads */
    playhead_to_mark(&playhead, 20 * STEP_US, 21 * STEP_US);
    assert_int_equal(playhead.t_us, 20 * STEP_US);
    playhead_to_mark(&playhead, 21 * STEP_US, 30 * STEP_US); /* up to, not with */
    assert_int_equal(playhead.t_us, 21 * STEP_US);
    playhead_to_mark(&playhead, 5 * STEP_US, 25 * STEP_US);
    assert_int_equal(playhead.t_us, 20 * STEP_US); /* A leads before, but a kill is graver */
    /* marks are as coarse as their bins: one that begins in the stretch belongs to it */
    (void)tell(EVENT_STALL, 2, 60 * STEP_US + MARKS_BIN_US - 1);
    playhead_add(&playhead, &told[count - 1]);
    playhead_to_mark(&playhead, 58 * STEP_US, 60 * STEP_US + 1);
    assert_int_equal(playhead.t_us, 60 * STEP_US + MARKS_BIN_US - 1);
    playhead_to_mark(&playhead, 60 * STEP_US + 1, 70 * STEP_US);
    assert_int_equal(playhead.t_us, 60 * STEP_US + 1);
    playhead_close(&playhead);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(long_histories_fold_alike_in_both_directions),
        cmocka_unit_test(a_stretch_of_time_is_entered_at_the_mark_it_is_drawn_with),
        cmocka_unit_test(the_step_before_things_go_wrong_is_found),
        cmocka_unit_test(it_is_the_step_before_the_whole_step_that_went_wrong),
        cmocka_unit_test(a_command_that_goes_wrong_at_once_is_before_it),
        cmocka_unit_test(a_livelock_of_the_explorer_opens_where_it_begins),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
