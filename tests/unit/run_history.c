/* Goal: every event comes back as it was, every moment as it looked, at the price of two blocks;
 * what was forgotten is not made up. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "run.h"
#include "trace_scene.h"

enum { MANY = 20 * HISTORY_BLOCK + 100, NEWS_EVERY = 3000 };

static struct scene s;
static struct history history;
static struct moment moment;
static struct event event;
static struct state ring;
static struct view folded;

/* Two events at each instant; a node starts anew from time to time, the rest is heartbeats. */
static struct event nth(size_t number) {
    const bool news = number % NEWS_EVERY == 0;
    struct event made = scene_event(news ? EVENT_START : EVENT_SIGN, (uint8_t)(number % 3));
    made.seq = number + 1;
    made.t_us = (int64_t)(number / 2) * 10;
    made.term = (uint32_t)(number / NEWS_EVERY);
    return made;
}

static void fill(size_t bytes_max) {
    scene_init(&s, 3, QUORUM_MAJORITY);
    assert_true(history_open(&history, &s.header));
    history.bytes_max = bytes_max;
    for (size_t i = 0; i < MANY; i++) {
        event = nth(i);
        history_add(&history, &event);
    }
}

static void every_event_comes_back_as_it_was(void **state) {
    fill(HISTORY_BYTES_MAX);
    assert_int_equal(history.first, 0);
    for (size_t i = 0; i < MANY; i += 97) {
        const struct event expected = nth(i);
        assert_memory_equal(history_get(&history, i, &event), &expected, sizeof event);
    }
    history_close(&history);
}

static void heartbeats_take_a_tenth_of_what_they_were(void **state) {
    enum { SHORT_BYTES = offsetof(struct event, command) };
    fill(HISTORY_BYTES_MAX);
    assert_in_range(history.bytes, 1, (size_t)MANY * SHORT_BYTES / 10);
    history_close(&history);
}

static void until_counts_all_events_of_an_instant(void **state) {
    fill(HISTORY_BYTES_MAX);
    assert_int_equal(history_until(&history, -1), 0);
    assert_int_equal(history_until(&history, 0), 2);
    assert_int_equal(history_until(&history, 9), 2);
    assert_int_equal(history_until(&history, 10), 4);
    for (int64_t t_us = 0; t_us < MANY / 2 * 10; t_us += 1230) {
        assert_int_equal(history_until(&history, t_us), 2 * (t_us / 10 + 1));
    }
    assert_int_equal(history_until(&history, INT64_MAX), MANY);
    history_close(&history);
}

static void any_moment_is_a_block_away(void **state) {
    fill(HISTORY_BYTES_MAX);
    for (size_t number = MANY; number > 3000; number = number * 2 / 3) {
        const uint64_t before = history_unpacked(&history);
        const struct view *view = history_view(&history, &moment, number);
        assert_in_range(history_unpacked(&history) - before, 0, 2);
        state_init(&ring, &s.header.elect);
        view_init(&folded, &s.header, &ring);
        for (size_t i = 0; i < number; i++) {
            event = nth(i);
            view_event(&folded, &event);
            state_event(&ring, &event);
        }
        assert_int_equal(view->state->events, number);
        assert_int_equal(view->notable_count, folded.notable_count);
        assert_memory_equal(view->state->node, folded.state->node, sizeof folded.state->node);
    }
    history_close(&history);
}

static void a_search_passes_over_heartbeats(void **state) {
    fill(HISTORY_BYTES_MAX);
    const uint64_t before = history_unpacked(&history);
    assert_int_equal(history_find(&history, HISTORY_LOSSES, 5, true, &event), MANY);
    assert_int_equal(history_find(&history, HISTORY_LOSSES, MANY, false, &event), MANY);
    assert_int_equal(history_unpacked(&history), before);
    const size_t from = NEWS_EVERY * 2, next = NEWS_EVERY * 3;
    assert_int_equal(history_find(&history, HISTORY_TURNS, from, true, &event), from);
    assert_int_equal(history_find(&history, HISTORY_TURNS, from + 1, true, &event), next);
    assert_int_equal(history_find(&history, HISTORY_TURNS, next, false, &event), from);
    assert_in_range(history_unpacked(&history) - before, 1, 4);
    history_close(&history);
}

static void at_the_limit_the_oldest_go_and_the_rest_is_as_it_was(void **state) {
    fill(HISTORY_BYTES_MAX);
    const size_t all_bytes = history.bytes;
    history_close(&history);
    fill(all_bytes / 3);
    assert_in_range(history.bytes, 1, all_bytes / 3);
    assert_in_range(history.first, MANY / 2, MANY - 1);
    assert_int_equal(history.first % HISTORY_BLOCK, 0);
    assert_false(history_has(&history, history.first - 1));
    const struct event oldest = nth(history.first);
    assert_int_equal(history_from_us(&history), oldest.t_us);
    assert_int_equal(history_until(&history, 0), history.first);
    const struct view *view = history_view(&history, &moment, history.first);
    assert_int_equal(view->state->events, history.first);
    assert_true(view->state->node[0].live); /* known, though its start is forgotten */
    assert_memory_equal(history_get(&history, history.first, &event), &oldest, sizeof event);
    history_close(&history);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_event_comes_back_as_it_was),
        cmocka_unit_test(heartbeats_take_a_tenth_of_what_they_were),
        cmocka_unit_test(until_counts_all_events_of_an_instant),
        cmocka_unit_test(any_moment_is_a_block_away),
        cmocka_unit_test(a_search_passes_over_heartbeats),
        cmocka_unit_test(at_the_limit_the_oldest_go_and_the_rest_is_as_it_was),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
