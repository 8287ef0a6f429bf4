/* A player on a ring of three nodes whose events the test tells. */
#ifndef UNIT_SCENARIO_PLAY_H
#define UNIT_SCENARIO_PLAY_H

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
#include <string.h>

#include "scenario/language.h"

/* Timers of these runs: L = P = 100 ms, E = 50 ms, R = 10 ms, so `leader` is
 * waited for L+P+E+4R = 290 ms. */
enum { LEADER_WAIT_US = 290000 };
#define MS(n) ((n)*US_PER_MS)

static struct scenario scenario;
static struct state ring;
static struct player player;
static struct player_action action;
static struct command submitted;
static struct trace_header header;
static uint64_t seq;

static inline void tell(struct event event) {
    event.seq = ++seq;
    player_time(&player, event.t_us);
    state_event(&ring, &event);
    player_event(&player, &event);
}

/* Three nodes at time 0, all started. */
static inline void start(const char *text) {
    struct scenario_error error;
    if (scenario_parse(text, strlen(text), "", &scenario, &error, 1) != 0) {
        fail_msg("%u:%u: %s", error.line, error.column, error.message);
    }
    header = (struct trace_header){ .elect = { .nodes = 3,
                                               .timers = { .lease_us = MS(100),
                                                           .promise_us = MS(100),
                                                           .stand_us = MS(50),
                                                           .ring_us = MS(10) } } };
    for (uint8_t i = 0; i < 3; i++) header.elect.next[i] = (uint8_t)((i + 1) % 3);
    state_init(&ring, &header.elect);
    player_begin(&player, scenario.line, scenario.count, &ring, 0);
    seq = 0;
    for (uint8_t node = 0; node < 3; node++) {
        tell((struct event){ .kind = EVENT_START, .node = node, .leader = NODE_NONE });
    }
}

static inline void role(int64_t t_us, uint8_t node, enum role to, uint32_t term) {
    tell(
        (struct event){ .t_us = t_us, .kind = EVENT_ROLE, .node = node, .role = to, .term = term });
}

static inline void lease(int64_t t_us, uint8_t node, uint32_t term, int64_t until_us) {
    tell((struct event){
        .t_us = t_us, .kind = EVENT_LEASE, .node = node, .term = term, .until_us = until_us });
}

static inline void lead(int64_t t_us, uint8_t node, uint32_t term, int64_t until_us) {
    role(t_us, node, ROLE_LEADER, term);
    lease(t_us, node, term, until_us);
}

static inline void follow(int64_t t_us, uint8_t node, uint8_t leader, int64_t until_us) {
    tell((struct event){ .t_us = t_us,
                         .kind = EVENT_SIGN,
                         .node = node,
                         .leader = leader,
                         .term = 1,
                         .until_us = until_us });
    tell((struct event){
        .t_us = t_us, .kind = EVENT_FOLLOW, .node = node, .leader = leader, .term = 1 });
}

static inline void simple(int64_t t_us, enum event_kind kind, uint8_t node) {
    tell(
        (struct event){ .t_us = t_us, .kind = kind, .node = node, .term = 1, .leader = NODE_NONE });
}

/* Its token sets out, too. */
static inline void stand(int64_t t_us, uint8_t node) {
    simple(t_us, EVENT_STAND, node);
    tell((struct event){ .t_us = t_us,
                         .kind = EVENT_SEND,
                         .node = node,
                         .id = 1,
                         .from = node,
                         .to = (node + 1) % 3,
                         .origin = node,
                         .message = MESSAGE_ELECTION });
}

/* The command's own event, as an engine tells it. */
static inline void carried_out(int64_t t_us) {
    tell((struct event){
        .t_us = t_us, .kind = EVENT_COMMAND, .node = NODE_NONE, .command = submitted });
}

static inline void next(int64_t now_us) {
    player_next(&player, now_us, &action);
    if (action.kind == PLAYER_SUBMIT) submitted = action.command[0];
}

static inline void expect_wait(int64_t now_us, int64_t until_us) {
    next(now_us);
    assert_int_equal(action.kind, PLAYER_WAIT);
    assert_int_equal(action.until_us, until_us);
}

static inline void expect_told(int64_t now_us, bool met, uint32_t line, const char *text) {
    next(now_us);
    assert_int_equal(action.kind, PLAYER_EXPECT);
    assert_string_equal(action.text, text);
    assert_int_equal(action.met, met);
    assert_int_equal(action.line, line);
}

static inline void expect_submit(int64_t now_us, const char *canonical) {
    char buffer[200];
    struct text text;
    next(now_us);
    assert_int_equal(action.kind, PLAYER_SUBMIT);
    text = text_in(buffer, sizeof buffer);
    assert_int_equal(action.command_count, 1);
    command_print(action.command, &text);
    assert_string_equal(buffer, canonical);
}

static inline void expect_done(int64_t now_us) {
    next(now_us);
    assert_int_equal(action.kind, PLAYER_DONE);
}

#endif
