/* Tests how the network delays, drops and duplicates messages, and how node clocks drift. */
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/network/frame.h"
#include "core/network/node_clock.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/trace/command.h"

#include "unit/notation.h"

static struct network network;
static struct frame sent[2], saved[10];
static int copies, saved_count;

static bool transmit(struct network *self, const struct frame *frame) {
    sent[copies++] = *frame;
    return true;
}

static void ignore(struct network *self, uint8_t node, const struct frame *frame) {}

/* A hop takes 1. */
static void silent_network(void) {
    static struct rng chance;
    static struct node_kind silent = { .receive = ignore };
    network_init(&network, &(struct cluster_config){ .node_count = 3, .timers.hop_us = MS(1) });
    rng_init(&chance, 7);
    network.kind = &silent;
    network.rng = &chance;
    network.transport = transmit;
    network.node[A].alive = network.node[B].alive = true;
    saved_count = 0;
}

static int send(uint8_t from, uint8_t to) {
    copies = 0;
    (void)network_send(&network, to, &(struct message){ .from = from }, NULL);
    return copies;
}

/* Takes a command, `send X Y`, or `deliver N` for the N-th message sent. */
static void step(const char *line, struct text *out) {
    struct command command;
    if (consume(&line, "send")) {
        assert_int_equal(send(node_of(line), node_of(line + 2)), 1);
        saved[saved_count++] = sent[0];
        text_appendf(out, "due at %s", ms_of(sent[0].due_us).data);
    } else if (consume(&line, "deliver")) {
        text_append(out, network_receive(&network, &saved[consume_number(&line) - 1]) ? "arrives"
                                                                                      : "is lost");
    } else {
        assert_true(command_parse(line, 3, &command));
        network_command(&network, &command);
    }
}

TEST(a_message_is_due_after_a_hop_and_the_delay_of_its_link) {
    silent_network();
    SCRIPT(step, "send A B => due at 1\n"
                 "delay 5ms A > B\n"
                 "send A B => due at 6\n"
                 "send B A => due at 1\n"
                 "send A C => due at 1\n"
                 "delay 1ms\n"
                 "send B C => due at 2\n");
}

TEST(a_message_does_not_overtake_when_the_delay_falls_unless_a_cut_came_between) {
    silent_network();
    SCRIPT(step, "delay 5ms\n"
                 "send A B => due at 6\n"
                 "delay 0\n"
                 "send A B => due at 6\n"
                 "cut A > B\n"
                 "heal\n"
                 "send A B => due at 1\n");
}

TEST(a_cut_loses_what_was_sent_before_it_even_once_it_is_healed) {
    silent_network();
    SCRIPT(step, "send A B => due at 1\n"
                 "send B A => due at 1\n"
                 "cut A > B\n"
                 "send A B => due at 1\n"
                 "deliver 3 => is lost\n"
                 "deliver 2 => arrives\n"
                 "heal A B\n"
                 "deliver 1 => is lost\n"
                 "deliver 3 => arrives\n");
}

TEST(a_reordered_message_waits_longer_but_holds_no_other_back) {
    silent_network();
    SCRIPT(step, "reorder 100");
    for (int i = 0; i < 50; i++) {
        assert_true(send(A, B) == 1 && sent[0].reordered);
        assert_uint_in_range(sent[0].due_us, MS(1) + 1, MS(5));
    }
    SCRIPT(step, "reorder 0\nsend A B => due at 1");
}

static int copies_of_a_thousand(const char *fault) {
    int sum = 0;
    silent_network();
    SCRIPT(step, fault);
    for (int i = 0; i < 1000; i++)
        sum += send(A, B);
    return sum;
}

TEST(loss_and_duplication_follow_their_percentage) {
    assert_int_equal(copies_of_a_thousand("loss 100"), 0);
    assert_uint_in_range(copies_of_a_thousand("loss 30"), 650, 750);
    assert_uint_in_range(copies_of_a_thousand("duplicate 10 A > B"), 1060, 1140);
}

/* ---- clocks ---- */

TEST(an_exact_clock_adds_its_start) {
    struct node_clock clock = { .local_us = 700 };
    assert_int_equal(node_clock_to_local(&clock, 0), 700);
    assert_int_equal(node_clock_to_local(&clock, 123456789), 123457489);
    assert_int_equal(node_clock_to_cluster(&clock, 123457489), 123456789);
}

TEST(a_fast_clock_gains_ten_milliseconds_a_second) {
    struct node_clock clock = { .local_us = 0 };
    node_clock_set_rate(&clock, 1000, 10000);
    assert_int_equal(node_clock_to_local(&clock, 1000), 1000);
    assert_int_equal(node_clock_to_local(&clock, 1001000), 1011000);
    assert_int_equal(node_clock_to_local(&clock, 1099), 1099); /* 99.99, rounded down */
    assert_int_equal(node_clock_to_local(&clock, 1100), 1101);
}

TEST(never_and_past_are_the_same_on_every_clock) {
    struct node_clock clock = { .local_us = 5 };
    assert_int_equal(node_clock_to_local(&clock, TIME_NEVER), TIME_NEVER);
    assert_int_equal(node_clock_to_local(&clock, TIME_DISTANT_PAST), TIME_DISTANT_PAST);
    assert_int_equal(node_clock_to_cluster(&clock, TIME_NEVER), TIME_NEVER);
    assert_int_equal(node_clock_to_cluster(&clock, TIME_DISTANT_PAST), TIME_DISTANT_PAST);
}

TEST(cluster_time_is_the_earliest_time_at_which_a_local_time_is_reached) {
    struct rng chance;
    rng_init(&chance, 1);
    for (int i = 0; i < 20000; i++) {
        struct node_clock clock = { .local_us = rng_below(&chance, 10000000) };
        const int32_t ppm = (int32_t)rng_below(&chance, 1800001) - 900000;
        node_clock_set_rate(&clock, rng_below(&chance, 5000000), ppm);
        node_clock_set_rate(&clock, 5000000, i % 3 == 0 ? 0 : ppm / 2);
        const int64_t t_us = rng_below(&chance, 2000000000);
        const int64_t local_us = node_clock_to_local(&clock, t_us);
        assert_true(node_clock_to_cluster(&clock, local_us) <= t_us);
        const int64_t expected_us = rng_below(&chance, 2000000000);
        const int64_t at_us = node_clock_to_cluster(&clock, expected_us);
        assert_true(node_clock_to_local(&clock, at_us) >= expected_us);
        assert_true(node_clock_to_local(&clock, at_us - 1) < expected_us);
    }
}

TEST(a_change_of_rate_neither_jumps_nor_turns_back) {
    struct rng chance;
    struct node_clock clock = { .local_us = 0 };
    int64_t now_us = 0, last_us = 0;
    rng_init(&chance, 2);
    for (int i = 0; i < 5000; i++) {
        now_us += rng_below(&chance, 100000);
        const int64_t before_us = node_clock_to_local(&clock, now_us);
        node_clock_set_rate(&clock, now_us, (int32_t)rng_below(&chance, 1800001) - 900000);
        assert_int_equal(node_clock_to_local(&clock, now_us), before_us);
        assert_true(before_us >= last_us);
        last_us = before_us;
    }
}

/* Simulates a day in which the rate changes after 1, 2, 3 … microseconds.  The reading must be the
 * exact sum over all rates, rounded once. */
TEST(however_often_the_rate_changes_nothing_is_lost_to_rounding) {
    struct node_clock clock = { .local_us = 0 };
    int64_t now_us = 0, exact = 0; /* in millionths of a microsecond */
    for (int64_t span_us = 1; now_us < 86400 * US_PER_S; span_us++) {
        const int32_t ppm = (int32_t)(span_us % 20001) - 10000;
        node_clock_set_rate(&clock, now_us, ppm);
        now_us += span_us;
        exact += span_us * (PPM_PER_ONE + ppm);
        assert_int_equal(node_clock_to_local(&clock, now_us), exact / PPM_PER_ONE);
    }
}

TEST(three_centuries_do_not_overflow) {
    struct node_clock clock = { .local_us = 0 };
    const int64_t late_us = INT64_MAX / 4;
    node_clock_set_rate(&clock, 0, 900000);
    assert_true(node_clock_to_local(&clock, late_us) > late_us);
    assert_true(node_clock_to_cluster(&clock, node_clock_to_local(&clock, late_us)) <= late_us);
}
