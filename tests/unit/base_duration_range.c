/* Ranges of durations in words. */
#include "base/duration_range.h"
#include "base/time.h"
#include "test.h"

static const char *length(int64_t least_ms, int64_t most_us) {
    static char buffer[64];
    struct text text = text_in(buffer, sizeof buffer);
    duration_range_describe((struct duration_range){ least_ms * US_PER_MS, most_us, false }, &text);
    return buffer;
}

TEST(a_duration_is_never_said_more_exactly_than_it_is_known) {
    assert_string_equal(length(1090, 1910000), "1.0 to 2.0 s");
    assert_string_equal(length(0, 3000000), "up to 3.0 s");
    assert_string_equal(length(29298, 29304000), "29.3 s");
    assert_string_equal(length(218900, TIME_NEVER), "at least 3 min 38 s");
    assert_string_equal(length(0, TIME_NEVER), "an unknown time");
}
