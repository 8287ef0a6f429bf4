/* Goal: dates and days agree, both ways, in every year. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base.h"

static void known_days_have_their_dates(void **state) {
    assert_int_equal(calendar_days((struct date){ 1970, 1, 1 }), 0);
    assert_int_equal(calendar_days((struct date){ 2000, 3, 1 }), 11017);
    assert_int_equal(calendar_days((struct date){ 2100, 3, 1 }), 47541); /* no leap year */
    assert_int_equal(calendar_days((struct date){ 1969, 12, 31 }), -1);
}

static void every_day_of_a_thousand_years_comes_back(void **state) {
    for (int64_t days = -180000; days < 185250; days++) {
        const struct date date = calendar_date(days * US_PER_DAY + US_PER_DAY - 1);
        assert_int_equal(calendar_days(date), days);
        assert_in_range(date.day, 1, 31);
    }
    assert_int_equal(calendar_date(TIME_PAST).year, 1);
}

static void times_are_never_rounded_up(void **state) {
    struct text text = text_local(80);
    calendar_add_date(&text, -1, true);
    text_add_char(&text, ' ');
    calendar_add_time(&text, -1, 1);
    calendar_add_zone(&text, -(3 * 3600 + 1800));
    assert_string_equal(text.at, "1969-12-31 23:59:59.9-03:30");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(known_days_have_their_dates),
        cmocka_unit_test(every_day_of_a_thousand_years_comes_back),
        cmocka_unit_test(times_are_never_rounded_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
