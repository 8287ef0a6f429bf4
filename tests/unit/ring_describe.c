/* Goal: each effect is told as the right event, in cluster time.
 * Method: one effect at a time, on a clock that runs fast. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "ring.h"

enum { ME = 1, OTHER = 2, NOW = 1000000 };

static struct node_clock clock_fast;

static int set_up(void **state) {
    clock_fast = (struct node_clock){ .local_us = 5000000 };
    node_clock_set_rate(&clock_fast, 0, 10000);
    return 0;
}

static bool tell(struct effect effect, struct event *out) {
    memset(out, 0xaa, sizeof *out);
    return describe_effect(out, NOW, &effect, ME, &clock_fast, 4,
                           (struct envelope){ .id = 77, .to = ME });
}

static void sends_and_writes_to_storage_are_told_elsewhere(void **state) {
    struct event event;
    assert_false(tell((struct effect){ .kind = EFFECT_SEND }, &event));
    assert_false(tell((struct effect){ .kind = EFFECT_PERSIST }, &event));
}

static void every_event_says_who_and_when_and_is_zero_elsewhere(void **state) {
    static const enum effect_kind kinds[] = { EFFECT_STAND,  EFFECT_ROLE, EFFECT_SIGN, EFFECT_LEASE,
                                              EFFECT_FOLLOW, EFFECT_SKIP, EFFECT_DROP };
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct event event, text = { 0 };
        assert_true(tell((struct effect){ .kind = kinds[i] }, &event));
        assert_int_equal(event.node, ME);
        assert_int_equal(event.t_us, NOW);
        assert_int_equal(event.seq, 0);
        assert_memory_equal(event.text, text.text, sizeof event.text);
    }
}

static void a_promise_ends_in_cluster_time(void **state) {
    struct event event;
    const int64_t until_us = node_clock_local(&clock_fast, NOW) + 101000;
    assert_true(tell((struct effect){ .kind = EFFECT_SIGN,
                                      .term = 3,
                                      .stable = { .term = 3, .voted = OTHER },
                                      .until_us = until_us },
                     &event));
    assert_int_equal(event.kind, EVENT_SIGN);
    assert_int_equal(event.leader, OTHER);
    assert_int_equal(event.term, 3);
    assert_int_equal(event.until_us, NOW + 100000); /* 101 ms on a clock 1 % fast */
}

static void a_lease_names_its_list_and_signers(void **state) {
    struct event event;
    assert_true(tell((struct effect){ .kind = EFFECT_LEASE,
                                      .term = 9,
                                      .signatures = { 6 },
                                      .until_us = node_clock_local(&clock_fast, 2 * NOW) },
                     &event));
    assert_int_equal(event.version, 4);
    assert_int_equal(event.signatures.bits, 6);
    assert_int_equal(event.until_us, 2 * NOW);
}

static void a_drop_names_the_message(void **state) {
    struct event event;
    assert_true(tell((struct effect){ .kind = EFFECT_DROP,
                                      .reason = DROP_WORSE,
                                      .message = { .kind = MESSAGE_ELECTION,
                                                   .from = OTHER,
                                                   .origin = OTHER,
                                                   .direct = true } },
                     &event));
    assert_int_equal(event.id, 77);
    assert_int_equal(event.reason, DROP_WORSE);
    assert_int_equal(event.from, OTHER);
    assert_int_equal(event.to, ME);
    assert_int_equal(event.message, MESSAGE_ELECTION);
    assert_true(event.direct);
}

/* Whoever reads a trace finds them together by id, and all else must fit. */
static void a_message_is_the_same_when_sent_delivered_and_dropped(void **state) {
    struct event sent, delivered, dropped;
    const struct envelope envelope = { .id = 5, .to = OTHER };
    const struct message token = { .kind = MESSAGE_LEADER,
                                   .from = ME,
                                   .origin = ME,
                                   .term = 3,
                                   .sent_us = node_clock_local(&clock_fast, 2 * NOW) };
    describe_send(&sent, NOW, &token, envelope, &clock_fast);
    describe_deliver(&delivered, NOW, &token, envelope);
    describe_drop(&dropped, NOW, &token, envelope, ME, DROP_LOSS);
    assert_int_equal(sent.kind, EVENT_SEND);
    assert_int_equal(sent.node, ME);
    assert_int_equal(sent.sent_us, 2 * NOW);
    assert_int_equal(delivered.node, OTHER);
    assert_int_equal(dropped.node, ME);
    assert_int_equal(dropped.reason, DROP_LOSS);
    for (int i = 0; i < 2; i++) {
        const struct event *end = i == 0 ? &delivered : &dropped;
        assert_int_equal(end->id, sent.id);
        assert_int_equal(end->from, sent.from);
        assert_int_equal(end->to, sent.to);
        assert_int_equal(end->origin, sent.origin);
        assert_int_equal(end->message, sent.message);
        assert_int_equal(end->term, sent.term);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(sends_and_writes_to_storage_are_told_elsewhere, set_up),
        cmocka_unit_test_setup(every_event_says_who_and_when_and_is_zero_elsewhere, set_up),
        cmocka_unit_test_setup(a_promise_ends_in_cluster_time, set_up),
        cmocka_unit_test_setup(a_lease_names_its_list_and_signers, set_up),
        cmocka_unit_test_setup(a_drop_names_the_message, set_up),
        cmocka_unit_test_setup(a_message_is_the_same_when_sent_delivered_and_dropped, set_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
