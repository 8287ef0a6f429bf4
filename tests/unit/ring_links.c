/* Goal: what becomes of one message: due time, order, loss, doubles, cuts.
 * Method: one link, times chosen so that each rule decides alone. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ring.h"

enum { A, B, C, HOP = 1000 };

static struct ring ring;
static struct chooser chance;
static struct node_kind mute;
static struct frame sent[2];
static int copies;

static bool carry(struct ring *self, const struct frame *frame) {
    sent[copies++] = *frame;
    return true;
}

static void ignore(struct ring *self, uint8_t node, const struct frame *frame) {}

static int set_up(void **state) {
    ring_init(&ring, &(struct elect_config){ .nodes = 3, .timers.hop_us = HOP });
    chooser_init(&chance, 7);
    mute.take = ignore;
    ring.kind = &mute;
    ring.chooser = &chance;
    ring.transport = carry;
    ring.node[A].alive = ring.node[B].alive = true;
    return 0;
}

static void act(const char *text) {
    struct command command;
    assert_true(command_parse(text, 3, &command));
    ring_command(&ring, &command);
}

/* Returns the first copy. */
static struct frame send(uint8_t from, uint8_t to, int64_t now_us) {
    copies = 0;
    ring.now_us = now_us;
    (void)ring_send(&ring, to, &(struct message){ .from = from }, NULL);
    return sent[0];
}

static void a_message_is_due_a_hop_later_plus_the_delay_of_its_link(void **state) {
    assert_int_equal(send(A, B, 0).due_us, HOP);
    act("delay 5ms A > B");
    assert_int_equal(send(A, B, 0).due_us, HOP + 5000);
    assert_int_equal(send(B, A, 0).due_us, HOP);
    assert_int_equal(send(A, C, 0).due_us, HOP);
    act("delay 1ms");
    assert_int_equal(send(B, C, 0).due_us, HOP + 1000);
}

static void
a_message_does_not_overtake_when_the_delay_falls_unless_a_cut_came_between(void **state) {
    act("delay 5ms");
    assert_int_equal(send(A, B, 0).due_us, 6000);
    act("delay 0");
    assert_int_equal(send(A, B, 100).due_us, 6000);
    act("cut A > B");
    act("heal");
    assert_int_equal(send(A, B, 100).due_us, 1100);
}

static void a_reordered_message_waits_longer_but_holds_nobody_back(void **state) {
    act("reorder 100");
    for (int i = 0; i < 50; i++) {
        const struct frame frame = send(A, B, 0);
        assert_true(frame.reordered);
        assert_in_range(frame.due_us, HOP + 1, 5 * HOP);
    }
    act("reorder 0");
    assert_int_equal(send(A, B, 0).due_us, HOP);
}

static int copies_of_a_thousand(void) {
    int sum = 0;
    for (int i = 0; i < 1000; i++) {
        (void)send(A, B, 0);
        sum += copies;
    }
    return sum;
}

static void loss_and_duplication_follow_their_percentage(void **state) {
    act("loss 100");
    assert_int_equal(copies_of_a_thousand(), 0);
    act("loss 30");
    const int some = copies_of_a_thousand();
    assert_in_range(some, 650, 750);
    act("loss 0");
    act("duplicate 10 A > B");
    const int more = copies_of_a_thousand();
    assert_in_range(more, 1060, 1140);
}

static void a_cut_loses_what_was_sent_before_it_even_when_healed(void **state) {
    const struct frame before = send(A, B, 0), back = send(B, A, 0);
    act("cut A > B");
    const struct frame across = send(A, B, 0);
    assert_false(ring_receive(&ring, &across));
    assert_true(ring_receive(&ring, &back));
    act("heal A B");
    assert_false(ring_receive(&ring, &before));
    assert_true(ring_receive(&ring, &across));
}

int main(void) {
    const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup(name, set_up)
        TEST(a_message_is_due_a_hop_later_plus_the_delay_of_its_link),
        TEST(a_message_does_not_overtake_when_the_delay_falls_unless_a_cut_came_between),
        TEST(a_reordered_message_waits_longer_but_holds_nobody_back),
        TEST(loss_and_duplication_follow_their_percentage),
        TEST(a_cut_loses_what_was_sent_before_it_even_when_healed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
