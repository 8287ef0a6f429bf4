/* Goal: a spread of times is small, and yet says what people read of it.
 * Method: times that are known, in one spread and in shares. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "commands/spread.h"

static struct spread all, odd, even;

static void a_step_keeps_milliseconds_and_three_digits(void **state) {
    assert_int_equal(spread_us(spread_step(0)), 0);
    assert_int_equal(spread_us(spread_step(999999)), 999000);
    assert_int_equal(spread_us(spread_step(1234567)), 1230000);
    assert_int_equal(spread_us(spread_step(98765432)), 98700000);
    assert_int_equal(spread_step(TIME_NEVER), SPREAD_STEPS - 1);
    for (int step = 0; step < SPREAD_STEPS; step++) {
        assert_int_equal(spread_step(spread_us(step)), step);
    }
}

static void expect_said(const struct spread *spread, const char *wanted) {
    char buffer[200];
    struct text text = text_in(buffer, sizeof buffer);
    spread_say(spread, &text);
    assert_string_equal(buffer, wanted);
}

static void shares_add_up_to_the_whole(void **state) {
    static const char said[] = "median 500 ms, 99 of 100 within 990 ms, worst 2.00 s (seed 100)";
    expect_said(&all, "never");
    for (uint64_t seed = 1; seed <= 100; seed++) {
        const int64_t us = seed == 100 ? 2000000 : (int64_t)seed * 10000;
        spread_note(&all, us, seed);
        spread_note(seed % 2 == 0 ? &even : &odd, us, seed);
    }
    expect_said(&all, said);
    spread_add(&even, &odd);
    expect_said(&even, said);
    spread_note(&even, 2000000, 7); /* of two that are as bad the lower seed is named */
    assert_int_equal(even.worst_seed, 7);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_step_keeps_milliseconds_and_three_digits),
        cmocka_unit_test(shares_add_up_to_the_whole),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
