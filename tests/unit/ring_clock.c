/* Goal: node time and cluster time are inverse to each other, for every rate.
 * Method: seeded rates and times; the definitions are checked, not a formula. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ring.h"

static void an_exact_clock_adds_its_start(void **state) {
    struct node_clock clock;
    clock = (struct node_clock){ .local_us = 700 };
    assert_int_equal(node_clock_local(&clock, 0), 700);
    assert_int_equal(node_clock_local(&clock, 123456789), 123457489);
    assert_int_equal(node_clock_cluster(&clock, 123457489), 123456789);
}

static void a_fast_clock_gains_ten_milliseconds_a_second(void **state) {
    struct node_clock clock;
    clock = (struct node_clock){ .local_us = 0 };
    node_clock_set_rate(&clock, 1000, 10000);
    assert_int_equal(node_clock_local(&clock, 1000), 1000);
    assert_int_equal(node_clock_local(&clock, 1001000), 1011000);
    assert_int_equal(node_clock_local(&clock, 1099), 1099); /* 99.99, rounded down */
    assert_int_equal(node_clock_local(&clock, 1100), 1101);
}

static void never_and_past_are_no_times(void **state) {
    struct node_clock clock;
    clock = (struct node_clock){ .local_us = 5 };
    assert_int_equal(node_clock_local(&clock, TIME_NEVER), TIME_NEVER);
    assert_int_equal(node_clock_local(&clock, TIME_PAST), TIME_PAST);
    assert_int_equal(node_clock_cluster(&clock, TIME_NEVER), TIME_NEVER);
    assert_int_equal(node_clock_cluster(&clock, TIME_PAST), TIME_PAST);
}

static void cluster_is_the_earliest_time_at_which_local_is_reached(void **state) {
    struct chooser chance;
    chooser_init(&chance, 1);
    for (int i = 0; i < 20000; i++) {
        struct node_clock clock;
        clock = (struct node_clock){ .local_us = choose(&chance, 10000000) };
        const int32_t ppm = (int32_t)choose(&chance, 1800001) - 900000;
        node_clock_set_rate(&clock, choose(&chance, 5000000), ppm);
        node_clock_set_rate(&clock, 5000000, i % 3 == 0 ? 0 : ppm / 2);
        const int64_t t_us = choose(&chance, 2000000000);
        const int64_t local_us = node_clock_local(&clock, t_us);
        assert_true(node_clock_cluster(&clock, local_us) <= t_us);
        const int64_t wanted_us = choose(&chance, 2000000000);
        const int64_t at_us = node_clock_cluster(&clock, wanted_us);
        assert_true(node_clock_local(&clock, at_us) >= wanted_us);
        assert_true(node_clock_local(&clock, at_us - 1) < wanted_us);
    }
}

static void a_change_of_rate_neither_jumps_nor_turns_back(void **state) {
    struct chooser chance;
    struct node_clock clock;
    int64_t now_us = 0, last_us = 0;
    chooser_init(&chance, 2);
    clock = (struct node_clock){ .local_us = 0 };
    for (int i = 0; i < 5000; i++) {
        now_us += choose(&chance, 100000);
        const int64_t before_us = node_clock_local(&clock, now_us);
        node_clock_set_rate(&clock, now_us, (int32_t)choose(&chance, 1800001) - 900000);
        assert_int_equal(node_clock_local(&clock, now_us), before_us);
        assert_true(before_us >= last_us);
        last_us = before_us;
    }
}

/* A day with a rate that changes after 1, 2, 3 … microseconds: the reading is the sum of
 * what ran at each rate, rounded once. */
static void however_often_the_rate_changes_nothing_is_lost_to_rounding(void **state) {
    struct node_clock clock;
    int64_t now_us = 0, exact = 0; /* in millionths of a microsecond */
    clock = (struct node_clock){ .local_us = 0 };
    for (int64_t span_us = 1; now_us < 86400 * US_PER_S; span_us++) {
        const int32_t ppm = (int32_t)(span_us % 20001) - 10000;
        node_clock_set_rate(&clock, now_us, ppm);
        now_us += span_us;
        exact += span_us * (PPM_PER_ONE + ppm);
        assert_int_equal(node_clock_local(&clock, now_us), exact / PPM_PER_ONE);
    }
}

static void three_centuries_do_not_overflow(void **state) {
    struct node_clock clock;
    const int64_t late_us = INT64_MAX / 4;
    clock = (struct node_clock){ .local_us = 0 };
    node_clock_set_rate(&clock, 0, 900000);
    assert_true(node_clock_local(&clock, late_us) > late_us);
    assert_true(node_clock_cluster(&clock, node_clock_local(&clock, late_us)) <= late_us);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_exact_clock_adds_its_start),
        cmocka_unit_test(a_fast_clock_gains_ten_milliseconds_a_second),
        cmocka_unit_test(never_and_past_are_no_times),
        cmocka_unit_test(cluster_is_the_earliest_time_at_which_local_is_reached),
        cmocka_unit_test(a_change_of_rate_neither_jumps_nor_turns_back),
        cmocka_unit_test(however_often_the_rate_changes_nothing_is_lost_to_rounding),
        cmocka_unit_test(three_centuries_do_not_overflow),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
