/* Goal: quiet of any length takes the same short time on the timeline, and nothing else is lost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "base.h"
#include "tui/playhead.h"

static void short_pauses_are_not_folded(void **state) {
    struct folds folds = { 0 };
    for (int64_t i = 1; i <= 5; i++) folds_reach(&folds, i * FOLD_QUIET_US, true);
    assert_null(folds_before(&folds, TIME_NEVER, false));
    assert_int_equal(folds_shown_us(&folds, 123456789), 123456789);
}

static void a_hundred_quiet_days_take_the_same_time_each(void **state) {
    struct folds folds = { 0 };
    for (int64_t day = 1; day <= 100; day++) {
        folds_reach(&folds, day * US_PER_DAY - US_PER_DAY / 2, false); /* a line that is no mark */
        folds_reach(&folds, day * US_PER_DAY, true);
    }
    for (int64_t day = 1; day <= 100; day++) {
        const int64_t shown_us = day * (2 * FOLD_MARGIN_US + FOLD_SHOWN_US);
        assert_int_equal(folds_shown_us(&folds, day * US_PER_DAY), shown_us);
        assert_int_equal(folds_real_us(&folds, shown_us), day * US_PER_DAY);
    }
    for (int64_t shown_us = 0; shown_us < 60 * US_PER_S; shown_us += 70001) {
        assert_int_equal(folds_shown_us(&folds, folds_real_us(&folds, shown_us)), shown_us);
    }
    assert_int_equal(folds_real_us(&folds, TIME_NEVER), TIME_NEVER);
    free(folds.fold);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(short_pauses_are_not_folded),
        cmocka_unit_test(a_hundred_quiet_days_take_the_same_time_each),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
