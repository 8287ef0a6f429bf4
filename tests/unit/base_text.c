/* Goal: texts are built without running over their buffer, and numbers,
 * durations and percentages are read exactly or not at all. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <string.h>

#include <cmocka.h>

#include "base.h"

/* ---- building --------------------------------------------------------------------- */

static char buffer[128];
static struct text text;

static struct text *begin(void) {
    text = text_in(buffer, sizeof buffer);
    return &text;
}

static void a_full_text_says_that_it_was_cut_and_stays_a_string(void **state) {
    for (size_t bytes = 1; bytes <= 8; bytes++) {
        memset(buffer, '#', sizeof buffer);
        struct text small = text_in(buffer, bytes);
        assert_false(small.cut);
        text_add(&small, "abcdef");
        assert_int_equal(small.length, bytes - 1 < 6 ? bytes - 1 : 6);
        assert_int_equal(small.cut, bytes < 7);
        assert_memory_equal(buffer, "abcdef", small.length);
        assert_int_equal(buffer[small.length], '\0');
        assert_int_equal(buffer[bytes], '#');
    }
}

static void a_text_is_cut_between_two_characters(void **state) {
    static const char *const fits[] = { "", "a", "a", "a", "a\xe2\x82\xac", "a\xe2\x82\xac" };
    for (size_t bytes = 1; bytes <= 6; bytes++) {
        text_copy(buffer, bytes, "a\xe2\x82\xac\xc3\xa4"); /* of 1, 3 and 2 bytes */
        assert_string_equal(buffer, fits[bytes - 1]);
    }
    struct text small = text_in(buffer, 3);
    text_add(&small, "a\xe2\x82\xac");
    text_add(&small, "b"); /* there was room, but not for what stood before */
    assert_string_equal(buffer, "a");
}

static void foreign_text_is_made_visible(void **state) {
    static const char *const rows[][2] = {
        { "plain \\ \xc3\xa4 \xe2\x82\xac \xf0\x9f\x92\xa1",
          "plain \\ \xc3\xa4 \xe2\x82\xac \xf0\x9f\x92\xa1" },
        { "\x1b[2J\r\n\t\x7f", "\\u001b[2J\\u000d\\u000a\\u0009\\u007f" },
        { "\xc2\x9b \xc2\xa0", "\\u009b \xc2\xa0" }, /* C1, and what comes after */
        { "\xe2\x80\xae \xe2\x81\xa6 \xd8\x9c", "\\u202e \\u2066 \\u061c" },
        { "\xe2\x80\x8b \xe2\x80\xa8 \xef\xbb\xbf", "\\u200b \\u2028 \\ufeff" },
        { "\xf3\xa0\x81\x81", "\\udb40\\udc41" }, /* a tag, U+E0041 */
        { "\xff \xc3", "\\ufffd \\ufffd" },       /* no UTF-8 */
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        for (int k = 0; k < 2; k++) { /* the second time it changes nothing */
            begin();
            text_addf(&text, "%s", rows[i][k]);
            assert_string_equal(buffer, rows[i][1]);
        }
        assert_int_equal(text_columns(rows[i][0]), text_columns(rows[i][1]));
    }
}

static void formats_are_those_of_printf(void **state) {
    begin();
    text_addf(&text, "%d %05d %-4d|%4u %c%% %lld %zu", -7, 42, 3, 9u, 'x', -1234567890123LL,
              sizeof(char));
    assert_string_equal(buffer, "-7 00042 3   |   9 x% -1234567890123 1");
    begin();
    text_addf(&text, "%.0f %.2f %6.1f", 2.6, 0.999, 12.34);
    assert_string_equal(buffer, "3 1.00   12.3");
    begin();
    text_addf(&text, "%-4s|%4s|%*s|%.2s", "\xc3\xa4", "\xc3\xa4", 3, "",
              "\xc3\xa4\x1b"
              "b");
    assert_string_equal(buffer, "\xc3\xa4   |   \xc3\xa4|   |\xc3\xa4\\u001b");
}

static void integers_are_written_to_their_ends(void **state) {
    static const struct {
        int64_t value;
        const char *text;
    } rows[] = { { 0, "0" },
                 { -1, "-1" },
                 { 10, "10" },
                 { INT64_MAX, "9223372036854775807" },
                 { INT64_MIN, "-9223372036854775808" } };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        text_add_int(begin(), rows[i].value);
        assert_string_equal(buffer, rows[i].text);
    }
    text_add_uint(begin(), UINT64_MAX);
    assert_string_equal(buffer, "18446744073709551615");
}

static void durations_are_written_short_and_exact_and_read_back(void **state) {
    static const struct {
        int64_t us;
        const char *text;
    } rows[] = { { 0, "0s" },
                 { 1, "1us" },
                 { 999, "999us" },
                 { 1000, "1ms" },
                 { 1500, "1500us" },
                 { 1500000, "1500ms" },
                 { 2000000, "2s" },
                 { 60000000, "60s" },
                 { 3600000000, "3600s" },
                 { 1000001, "1000001us" } };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        int64_t back = -1;
        text_add_duration(begin(), rows[i].us);
        assert_string_equal(buffer, rows[i].text);
        assert_true(text_parse_duration(buffer, text.length, &back));
        assert_int_equal(back, rows[i].us);
    }
    text_add_duration(begin(), -2500);
    assert_string_equal(buffer, "-2500us");
}

static void times_for_people_are_rounded_down(void **state) {
    static const struct {
        int64_t us;
        const char *text;
    } rows[] = { { 0, "0.0 ms" },         { 999, "0.9 ms" },     { 1000, "1.0 ms" },
                 { 9999, "9.9 ms" },      { 10000, "10 ms" },    { 999999, "999 ms" },
                 { 1000000, "1.00 s" },   { 1059999, "1.05 s" }, { 75000000, "75.00 s" },
                 { -1500000, "-1.50 s" }, { -300, "-0.3 ms" },   { TIME_PAST, "-" },
                 { TIME_NEVER, "-" } };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        text_add(begin(), short_time(rows[i].us).at);
        assert_string_equal(buffer, rows[i].text);
    }
}

/* ---- reading ---------------------------------------------------------------------- */

/* The borders of RFC 3629. */
static void a_character_is_measured_and_what_is_none_is_not(void **state) {
    static const struct {
        const char *string;
        size_t bytes;
    } rows[] = {
        { "a", 1 },
        { "\x7f", 1 },
        { "\xc2\x80", 2 },
        { "\xdf\xbf", 2 },
        { "\xe0\xa0\x80", 3 },
        { "\xed\x9f\xbf", 3 },
        { "\xee\x80\x80", 3 },
        { "\xf0\x90\x80\x80", 4 },
        { "\xf4\x8f\xbf\xbf", 4 },
        { "\x80", 0 },
        { "\xc1\xbf", 0 },
        { "\xe0\x9f\xbf", 0 },
        { "\xed\xa0\x80", 0 },
        { "\xf0\x8f\xbf\xbf", 0 },
        { "\xf4\x90\x80\x80", 0 },
        { "\xf5\x80\x80\x80", 0 },
        { "\xc3", 0 },
        { "\xe2\x82", 0 },
        { "\xe2\x82z", 0 },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_int_equal(text_character(rows[i].string, SIZE_MAX), rows[i].bytes);
        assert_int_equal(text_character(rows[i].string, strlen(rows[i].string)), rows[i].bytes);
    }
    assert_int_equal(text_character("\xc2\x80", 1), 0);
}

static void unsigned_numbers(void **state) {
    static const struct {
        const char *string;
        bool ok;
        uint64_t value;
    } rows[] = {
        { "0", true, 0 },
        { "42", true, 42 },
        { "007", true, 7 },
        { "18446744073709551615", true, UINT64_MAX },
        { "18446744073709551616", false, 0 },
        { "99999999999999999999999", false, 0 },
        { "0xff", true, 255 },
        { "0XfF", true, 255 },
        { "0xffffffffffffffff", true, UINT64_MAX },
        { "0x10000000000000000", false, 0 },
        { "", false, 0 },
        { "0xabcdef", true, 0xabcdef },
        { "0xABCDEF", true, 0xabcdef },
        { "0xg", false, 0 },
        { "0x@", false, 0 },
        { "0x`", false, 0 },
        { "1x1", false, 0 },
        { "0:", false, 0 },
        { "0/", false, 0 },
        { "0x", false, 0 },
        { "x1", false, 0 },
        { "1x", false, 0 },
        { "a", false, 0 },
        { "-1", false, 0 },
        { "+1", false, 0 },
        { " 1", false, 0 },
        { "1 ", false, 0 },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        uint64_t value = 77;
        const bool ok = text_parse_uint(rows[i].string, strlen(rows[i].string), &value);
        if (ok != rows[i].ok) fail_msg("`%s`", rows[i].string);
        assert_true(value == (ok ? rows[i].value : 77));
    }
}

static void signed_numbers(void **state) {
    static const struct {
        const char *string;
        bool ok;
        int64_t value;
    } rows[] = {
        { "0", true, 0 },
        { "-0", true, 0 },
        { "-5", true, -5 },
        { "+5", true, 5 },
        { "--5", false, 0 },
        { "-", false, 0 },
        { "+", false, 0 },
        { "", false, 0 },
        { "- 5", false, 0 },
        { "5.0", false, 0 },
        { "9223372036854775807", true, INT64_MAX },
        { "-9223372036854775807", true, -INT64_MAX },
        { "9223372036854775808", false, 0 },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        int64_t value = 77;
        const bool ok = text_parse_int(rows[i].string, strlen(rows[i].string), &value);
        if (ok != rows[i].ok) fail_msg("`%s`", rows[i].string);
        assert_int_equal(value, ok ? rows[i].value : 77);
    }
}

static void durations(void **state) {
    static const struct {
        const char *string;
        bool ok;
        int64_t us;
    } rows[] = {
        { "0", true, 0 },
        { "0s", true, 0 },
        { "250us", true, 250 },
        { "1ms", true, 1000 },
        { "1.5s", true, 1500000 },
        { ".5s", true, 500000 },
        { "2.s", true, 2000000 },
        { "0.000001s", true, 1 },
        { "0.0000019s", true, 1 }, /* below a microsecond nothing counts */
        { "1m", true, 60000000 },
        { "1.5m", true, 90000000 },
        { "5000000000s", true, INT64_C(5000000000000000) },
        { "5", false, 0 },
        { "s", false, 0 },
        { ".s", false, 0 },
        { "-1s", false, 0 },
        { "+1s", false, 0 },
        { "1 s", false, 0 },
        { "1h", false, 0 },
        { "1S", false, 0 },
        { "1.2.3s", false, 0 },
        { "1e3s", false, 0 },
        { "99999999999999999999s", false, 0 },
        { "9223372036854775807us", false, 0 },
        { "", false, 0 },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        int64_t us = 77;
        const bool ok = text_parse_duration(rows[i].string, strlen(rows[i].string), &us);
        if (ok != rows[i].ok) fail_msg("`%s`", rows[i].string);
        assert_int_equal(us, ok ? rows[i].us : 77);
    }
}

static void only_the_given_length_is_read(void **state) {
    uint64_t value = 0;
    int64_t us = 0;
    assert_true(text_parse_uint("123", 2, &value));
    assert_int_equal(value, 12);
    assert_true(text_parse_duration("15msx", 4, &us));
    assert_int_equal(us, 15000);
}

static void percentages(void **state) {
    static const struct {
        const char *string;
        bool ok;
        uint32_t ppm;
    } rows[] = {
        { "0", true, 0 },         { "12", true, 120000 },   { "12%", true, 120000 },
        { "12.5", true, 125000 }, { "0.0001", true, 1 },    { "0.00001", true, 0 },
        { "100", true, 1000000 }, { "100.0001", false, 0 }, { "101%", false, 0 },
        { "-1", false, 0 },       { "%", false, 0 },        { "", false, 0 },
        { "5%%", false, 0 },      { "5 %", false, 0 },      { "99999999999999999999", false, 0 },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        uint32_t ppm = 77;
        const bool ok = text_parse_percent(rows[i].string, strlen(rows[i].string), &ppm);
        if (ok != rows[i].ok) fail_msg("`%s`", rows[i].string);
        assert_int_equal(ppm, ok ? rows[i].ppm : 77);
    }
}

/* ---- did you mean ------------------------------------------------------------------- */

static void the_nearest_word_is_found_within_reason(void **state) {
    static const char *const words[] = { "kill", "revive", "partition", "heal", "cut" };
    static const char *const rows[][2] = {
        { "kil", "kill" },
        { "killl", "kill" },
        { "klil", "kill" },
        { "parition", "partition" },
        { "partitoin", "partition" },
        { "reviev", "revive" },
        { "kill", "kill" },
        { "cat", "cut" },
        { "Heal", "heal" },
        { "zebra", NULL },
        { "x", NULL },
        { "", NULL },
        { "pqrtxyxzn", NULL },
        { "a word that is far longer than any of them is", NULL },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const char *found = text_nearest(rows[i][0], words, 5);
        if (rows[i][1] == NULL ? found != NULL : found == NULL || strcmp(found, rows[i][1]) != 0) {
            fail_msg("`%s` gives `%s`", rows[i][0], found != NULL ? found : "nothing");
        }
    }
    assert_null(text_nearest("kill", words, 0));
    static const char *const close[] = { "cut", "cup", "cups" };
    assert_string_equal(text_nearest("cup", close, 3), "cup"); /* the last letter counts */
    assert_string_equal(text_nearest("cupss", close, 3), "cups");
    static const char longest[] = "abcdefghijklmnopqrstuvwxyzabcdef"; /* 32 */
    static const char *const long_words[] = { longest, "cut" };
    assert_ptr_equal(text_nearest(longest, long_words, 2), longest);
    assert_null(text_nearest("abcdefghijklmnopqrstuvwxyzabcdefg", long_words, 2));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_full_text_says_that_it_was_cut_and_stays_a_string),
        cmocka_unit_test(a_text_is_cut_between_two_characters),
        cmocka_unit_test(foreign_text_is_made_visible),
        cmocka_unit_test(formats_are_those_of_printf),
        cmocka_unit_test(integers_are_written_to_their_ends),
        cmocka_unit_test(durations_are_written_short_and_exact_and_read_back),
        cmocka_unit_test(times_for_people_are_rounded_down),
        cmocka_unit_test(a_character_is_measured_and_what_is_none_is_not),
        cmocka_unit_test(unsigned_numbers),
        cmocka_unit_test(signed_numbers),
        cmocka_unit_test(durations),
        cmocka_unit_test(only_the_given_length_is_read),
        cmocka_unit_test(percentages),
        cmocka_unit_test(the_nearest_word_is_found_within_reason),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
