/* Tests that text never overruns its buffer, and that numbers, durations and JSON are parsed
 * exactly or rejected. */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"

#include "unit/test.h"

/* ---- writing ---- */

TEST(display_text_that_does_not_fit_ends_with_dots) {
    size_t bytes = 0;
    FOR_EACH (fits, "", ".", "..", "...", "1...", "12...", "123456", "123456") {
        char buffer[] = "##########";
        struct text small = text_init(buffer, ++bytes);
        text_append(&small, "123456");
        EXPECT_TEXT(buffer, fits);
        assert_int_equal(small.length, strlen(buffer));
        assert_int_equal(small.truncated, bytes < 7);
        EXPECT_TEXT(text_format(buffer, bytes, "%s", "123456"), fits);
        EXPECT_TEXT(text_format(buffer, bytes, "%d", 123456), fits);
        assert_int_equal(buffer[bytes], '#');
    }
    EXPECT_TEXT(text_excerpt("abcdefgh", 8), "abcdefgh");
    EXPECT_TEXT(text_excerpt("abcdefghi", 8), "abcde...");
}

TEST(display_text_is_cut_between_two_characters) {
    char buffer[16];
    size_t bytes = 3;
    FOR_EACH (fits, "...", "a...", "a...", "a...", "a€...", "a€...", "a€ä...", "a€ä💡") {
        text_copy(buffer, ++bytes, "a€ä💡"); /* of 1, 3, 2 and 4 bytes */
        EXPECT_TEXT(buffer, fits);
    }
    struct text small = text_init(buffer, 7);
    text_append(&small, "a💡€");
    text_append(&small, "b"); /* would fit, but must not follow a truncation */
    text_append_char(&small, 'c');
    text_appendf(&small, "%d", 1);
    EXPECT_TEXT(buffer, "a...");
}

TEST(exact_text_is_unchanged_or_empty) {
    char path[8];
    assert_true(text_format_exact(path, sizeof path, "%s/%d", "a\t\xff", 123));
    EXPECT_TEXT(path, "a\t\xff/123");
    errno = 0;
    assert_false(text_format_exact(path, sizeof path, "%s/%d", "a\t\xff", 1234));
    assert_int_equal(errno, ENAMETOOLONG);
    EXPECT_TEXT(path, "");
    assert_true(text_copy_exact(path, sizeof path, "1234567"));
    assert_false(text_copy_exact(path, sizeof path, "12345678"));

    struct text command = text_local_exact(12);
    text_append(&command, "rm -r /tmp/x");
    text_append(&command, "/");
    assert_true(command.truncated);
    EXPECT_TEXT(command.data, "");
}

static void show(const char *untrusted, struct text *out) {
    text_appendf(out, "%s", untrusted);
    EXPECT_TEXT(text_temp("%s", out->data), out->data); /* escaping is idempotent */
    assert_int_equal(text_columns(untrusted), text_columns(out->data));
}

TEST(hidden_characters_and_bad_utf8_are_made_visible) {
    SCRIPT(show, "plain \\ ä € 💡 => plain \\ ä € 💡\n"
                 "\x1b[2J\r\t\x7f => \\u001b[2J\\u000d\\u0009\\u007f\n"
                 "\xc2\x9b \xc2\xa0 => \\u009b \xc2\xa0\n"
                 "\xe2\x80\xae \xe2\x81\xa6 \xd8\x9c => \\u202e \\u2066 \\u061c\n"
                 "\xe2\x80\x8b \xe2\x80\xa8 \xef\xbb\xbf => \\u200b \\u2028 \\ufeff\n"
                 "\xf3\xa0\x81\x81 => \\udb40\\udc41\n"
                 "\xff \xc3 => \\ufffd \\ufffd\n");
    EXPECT_TEXT(text_temp("%s", "\n"), "\\u000a");
}

static void __attribute__((format(printf, 1, 2))) expect_as_printf(const char *format, ...) {
    char expected[512];
    struct text actual = text_local(sizeof expected);
    va_list arguments, copy;
    va_start(arguments, format);
    va_copy(copy, arguments);
    vsnprintf(expected, sizeof expected, format, arguments);
    text_vappendf(&actual, format, copy);
    va_end(copy);
    va_end(arguments);
    EXPECT_TEXT(actual.data, expected);
}

TEST(every_conversion_prints_what_printf_prints) {
    expect_as_printf("%d %05d %-4d|%4u %c%% %+d % d %.3d %#x %#o %X", -7, 42, 3, 9u, 'x', 1, 2, 3,
                     255u, 8u, 255u);
    expect_as_printf("%hhd %hhx %hd %hx", (signed char)-1, (signed char)-1, (short)-1, (short)-1);
    expect_as_printf("%ld %lu %lld %llu %jd %ju %zd %zu %td", LONG_MIN, ULONG_MAX, LLONG_MIN,
                     ULLONG_MAX, INTMAX_MIN, UINTMAX_MAX, (ssize_t)-1, SIZE_MAX, PTRDIFF_MIN);
    expect_as_printf("%.0f %.2f %6.1f %e %E %g %G %a %lf %Lf", 2.6, 0.999, 12.34, 1e9, 1e-9, 1e20,
                     1e-20, 0.5, 1.5, 2.5L);
    expect_as_printf("%f|%100d", 1e100, 1);
    expect_as_printf("%*d|%*d|%-*d|%-*d|%.*d|%.*f", 4, 1, -4, 2, 4, 3, -4, 4, -1, 5, -1, 0.5);
    expect_as_printf("%3c|%-3c|", 'a', 'b');
    expect_as_printf("%i", -1);
    expect_as_printf("%p", (void *)&errno);
}

TEST(the_width_and_precision_of_a_string_count_bytes) {
    expect_as_printf("%.*s", (int)strlen("ééé"), "ééé=1");
    expect_as_printf("%-4s|%4s|%*s|%*s|%.2s|%5.2s|%.*s|%.s|", "ä", "ä", 3, "", -3, "a", "äz", "abc",
                     -1, "all", "none");

    /* Nothing after the precision is read, even to complete a character. */
    const char unterminated[] = { 'a', '\xe2', '\x82' };
    EXPECT_TEXT(text_temp("%.*s", 3, unterminated), "a\\ufffd\\ufffd");
    EXPECT_TEXT(text_temp("%.3s", "ä\x1bz"), "ä\\u001b");
}

TEST(padding_counts_columns) {
    struct text out = text_local(40);
    text_append_padded(&out, "ä", 3);
    text_append_padded(&out, "\t", -8);
    text_append_padded(&out, "long", 2);
    EXPECT_TEXT(out.data, "  ä\\u0009  long");
}

TEST(human_readable_times_are_rounded_down) {
    static const int64_t us[] = { 0,         999,     1000,     9999,     10000, 999999,
                                  1000000,   1059999, 75000000, -1500000, -300,  TIME_DISTANT_PAST,
                                  TIME_NEVER };
    struct text out = text_local(200);
    for (size_t i = 0; i < COUNT_OF(us); i++)
        text_appendf(&out, "%s|", short_time(us[i]).data);
    EXPECT_TEXT(out.data, "0.0 ms|0.9 ms|1.0 ms|9.9 ms|10 ms|999 ms|1.00 s|"
                          "1.05 s|75.00 s|-1.50 s|-0.3 ms|-|-|");
}

/* ---- reading ---- */

TEST(a_character_is_valid_up_to_the_limits_of_rfc_3629) {
    FOR_EACH (good, "a", "\x7f", "\xc2\x80", "\xdf\xbf", "\xe0\xa0\x80", "\xed\x9f\xbf",
              "\xee\x80\x80", "\xf0\x90\x80\x80", "\xf4\x8f\xbf\xbf") {
        assert_int_equal(text_char_length(good, SIZE_MAX), strlen(good));
        assert_int_equal(text_char_length(good, strlen(good)), strlen(good));
    }
    FOR_EACH (bad, "\x80", "\xc1\xbf", "\xe0\x9f\xbf", "\xed\xa0\x80", "\xf0\x8f\xbf\xbf",
              "\xf4\x90\x80\x80", "\xf5\x80\x80\x80", "\xc3", "\xe2\x82", "\xe2\x82z") {
        assert_int_equal(text_char_length(bad, SIZE_MAX) + text_char_length(bad, strlen(bad)), 0);
    }
    assert_int_equal(text_char_length("\xc2\x80", 1), 0);
}

/* These functions parse a value and print it.  A rejected value must leave the result unchanged. */
enum { UNTOUCHED = 77 };

static void read_unsigned(const char *string, struct text *out) {
    uint64_t value = UNTOUCHED;
    if (text_parse_uint(string, strlen(string), &value))
        text_appendf(out, "%" PRIu64, value);
    else
        assert_int_equal(value, UNTOUCHED);
}

static void read_signed(const char *string, struct text *out) {
    int64_t value = UNTOUCHED;
    if (text_parse_int(string, strlen(string), &value))
        text_append_int(out, value);
    else
        assert_int_equal(value, UNTOUCHED);
}

static void read_duration(const char *string, struct text *out) {
    int64_t us = UNTOUCHED;
    if (text_parse_duration(string, strlen(string), &us))
        text_append(out, short_duration(us).data);
    else
        assert_int_equal(us, UNTOUCHED);
}

static void read_percent(const char *string, struct text *out) {
    uint32_t ppm = UNTOUCHED;
    if (text_parse_percent(string, strlen(string), &ppm))
        text_appendf(out, "%u ppm", ppm);
    else
        assert_int_equal(ppm, UNTOUCHED);
}

static void assert_rejected(void (*read)(const char *, struct text *), const char *string) {
    struct text out = text_local(40);
    read(string, &out);
    if (out.length > 0)
        fail_msg("`%s` is read as %s", string, out.data);
}

TEST(unsigned_numbers_are_decimal_or_hexadecimal) {
    SCRIPT(read_unsigned, "0                    => 0\n"
                          "007                  => 7\n"
                          "18446744073709551615 => 18446744073709551615\n"
                          "0XfF                 => 255\n"
                          "0xabcdefABCDEF       => 188900977659375\n"
                          "0xffffffffffffffff   => 18446744073709551615\n");
    FOR_EACH (bad, "18446744073709551616", "99999999999999999999999", "0x10000000000000000", "",
              "0xg", "0x@", "0x`", "1x1", "0:", "0/", "0x", "x1", "1x", "a", "-1", "+1", " 1", "1 ")
        assert_rejected(read_unsigned, bad);
}

TEST(signed_numbers_have_one_sign) {
    SCRIPT(read_signed, "-0                   => 0\n"
                        "-5                   => -5\n"
                        "+10                  => 10\n"
                        "9223372036854775807  => 9223372036854775807\n"
                        "-9223372036854775807 => -9223372036854775807\n");
    FOR_EACH (bad, "--5", "-", "+", "", "- 5", "5.0", "9223372036854775808")
        assert_rejected(read_signed, bad);
    struct text lowest = text_local(40);
    text_append_int(&lowest, INT64_MIN);
    EXPECT_TEXT(lowest.data, "-9223372036854775808");
}

TEST(durations_need_a_unit_and_are_exact_to_the_microsecond) {
    SCRIPT(read_duration, "0           => 0s\n"
                          "0s          => 0s\n"
                          "999us       => 999us\n"
                          "1000us      => 1ms\n"
                          "1.5ms       => 1500us\n"
                          "1.5s        => 1500ms\n"
                          ".5s         => 500ms\n"
                          "2.s         => 2s\n"
                          "1.000001s   => 1000001us\n"
                          "0.0000019s  => 1us\n"
                          "1.5m        => 90s\n"
                          "60m         => 3600s\n"
                          "1.5h        => 5400s\n"
                          "5000000000s => 5000000000s\n");
    FOR_EACH (bad, "5", "s", ".s", "-1s", "+1s", "1 s", "1w", "1S", "1.2.3s", "1e3s", "",
              "99999999999999999999s", "9223372036854775807us")
        assert_rejected(read_duration, bad);
    EXPECT_TEXT(short_duration(-2500).data, "-2500us");
}

TEST(percentages_go_from_0_to_100) {
    SCRIPT(read_percent, "0       => 0 ppm\n"
                         "12%     => 120000 ppm\n"
                         "12.5    => 125000 ppm\n"
                         "0.0001  => 1 ppm\n"
                         "0.00001 => 0 ppm\n"
                         "100     => 1000000 ppm\n");
    FOR_EACH (bad, "100.0001", "101%", "-1", "%", "", "5%%", "5 %", "99999999999999999999")
        assert_rejected(read_percent, bad);
}

TEST(only_the_given_length_is_read) {
    uint64_t value;
    int64_t us;
    assert_true(text_parse_uint("123", 2, &value) && value == 12);
    assert_true(text_parse_duration("15msx", 4, &us) && us == 15000);
}

static void suggest(const char *typed, struct text *out) {
    static const char *const candidates[] = { "kill",      "revive",
                                              "partition", "heal",
                                              "cut",       "cup",
                                              "cups",      "abcdefghijklmnopqrstuvwxyzabcdef" };
    const char *found = text_closest_match(typed, candidates, COUNT_OF(candidates));
    text_append(out, found != NULL ? found : "");
    assert_null(text_closest_match(typed, candidates, 0));
}

TEST(only_a_similar_word_is_suggested) {
    FOR_EACH (typed, "kil", "killl", "klil", "kill")
        SCRIPT(suggest, text_temp("%s => kill", typed));
    SCRIPT(suggest, "parition  => partition\n"
                    "partitoin => partition\n"
                    "reviev    => revive\n"
                    "Heal      => heal\n"
                    "cat       => cut\n"
                    "cup       => cup\n"
                    "cupss     => cups\n"
                    "abcdefghijklmnopqrstuvwxyzabcdef => abcdefghijklmnopqrstuvwxyzabcdef\n");
    FOR_EACH (far, "zebra", "x", "", "pqrtxyxzn", "abcdefghijklmnopqrstuvwxyzabcdefg",
              "a word that is far longer than any of them is")
        assert_rejected(suggest, far);
}

/* ---- JSON ---- */

/* Returns the offset of the first invalid byte, or -1.  Parses a copy, so that a sanitizer detects
 * reads past the end. */
static long json_error_offset(const char *text, size_t length) {
    size_t wrong;
    char *copy = memcpy(malloc(length + (length == 0)), text, length);
    const bool good = json_validate(copy, length, &wrong);
    free(copy);
    return good ? -1 : (long)wrong;
}

static long json_value_error_offset(const char *value) {
    char text[100];
    const long at =
        json_error_offset(text, (size_t)snprintf(text, sizeof text, "{\"\":%s}", value));
    return at < 0 ? at : at - (long)strlen("{\"\":");
}

TEST(json_is_what_rfc_8259_allows) {
    FOR_EACH (good, "{}", "[]", "null", "true", "false", "0", "-0", "-17", "1.5", "1e9", "1E-9",
              "0.25e+3", "\"\"", " \t\r\n[ 1 , { \"a\" : [ ] } ] ", "{\"a\":1,\"a\":2}",
              "\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00e4\\uD83D\\uDE00\"", "\"ä 😀 \x7f\"") {
        if (json_value_error_offset(good) >= 0)
            fail_msg("%s is refused", good);
    }
}

TEST(bad_json_is_rejected_at_the_first_wrong_byte) {
    FOR_EACH (marked, "^", "  ^", "nul^", "n^il", "0^0", "0^1", "^+1", "-^", "1.^", "^.5", "1e^",
              "1 ^2", "[1,^]", "[1^", "[1^}", "{\"a\"^}", "{\"a\":^}", "{^a:1}", "{\"a\":1,^}",
              "^'a'", "\"\\^x\"", "\"\\u12^\"", "\"^\n\"", "\"^\xff\"", "\"^\xc0\x80\"",
              "\"^\xed\xa0\x80\"") {
        char bad[40];
        const int at = (int)strcspn(marked, "^");
        snprintf(bad, sizeof bad, "%.*s%s", at, marked, marked + at + 1);
        if (json_value_error_offset(bad) != at)
            fail_msg("%s: %ld", marked, json_value_error_offset(bad));
    }
    assert_int_equal(json_error_offset("{\0}", 3), 1);
    assert_int_equal(json_error_offset(" 17", 3), 1); /* not an object */
    assert_int_equal(json_error_offset("{}{}", 4), 2);
}

TEST(json_that_ends_too_early_is_wrong_at_its_end) {
    const char *text = "{\"a\":[1.5,-2e3,true,null,\"\\u00e4ä\"],\"b\":{}}";
    for (size_t end = 0; end < strlen(text); end++)
        assert_int_equal(json_error_offset(text, end), end);
    assert_int_equal(json_error_offset(text, strlen(text)), -1);
}

TEST(json_nesting_is_limited) {
    static char text[200000] = "{\"\":";
    const size_t first = strlen(text), lists = JSON_DEPTH_MAX - 1;
    memset(text + first, '[', sizeof text - first);
    assert_int_equal(json_error_offset(text, sizeof text), first + lists);
    memset(text + first + lists, ']', lists);
    text[first + 2 * lists] = '}';
    assert_int_equal(json_error_offset(text, first + 2 * lists + 1), -1);
}

static void list_members(const char *json, struct text *out) {
    struct json_member member;
    while (json_next(&json, &member)) {
        const enum json_type type = json_type_of(member.value);
        int64_t integer;
        text_append(out, "(");
        if (member.name != NULL)
            json_decode_string(member.name, out);
        text_append(out, type == JSON_ARRAY ? " list " : type == JSON_OBJECT ? " object " : " ");
        if (type == JSON_FLOAT)
            text_append(out, "fraction");
        else if (type != JSON_INTEGER)
            json_copy_raw(member.value, out);
        else if (json_parse_integer(member.value, INT64_MIN, INT64_MAX, &integer))
            text_append_int(out, integer);
        else
            text_append(out, "too big");
        text_append(out, ")");
    }
    assert_false(json_next(&json, &member));
}

TEST(members_of_json_are_read_one_by_one) {
    SCRIPT(list_members,
           " { \"a\" : [ 1 ] , \"\\u0062\":{\"}\":\"]\"},\"c\":-7 } => "
           "(a list [ 1 ])(b object {\"}\":\"]\"})(c -7)\n"
           "[ \"x\" , 12,-0.5,1e3 ] => ( \"x\")( 12)( fraction)( fraction)\n"
           "[9223372036854775807,9223372036854775808] => ( 9223372036854775807)( too big)\n"
           "{ }\n");
}

static void decodes(const char *json, const char *string) {
    struct text out = text_local(40);
    json_decode_string(json, &out);
    EXPECT_TEXT(out.data, string);
    assert_true(json_string_equals(json, string));
    out.data[out.length - 1] = '\0';
    assert_false(json_string_equals(json, out.data) || json_string_equals(json, ""));
}

TEST(json_strings_are_decoded) {
    decodes("\"\\\"\\\\\\/\\b\\f\\n\\r\\t\"", "\"\\/\b\f\n\r\t");
    decodes("\"\\u0041\\u00e4\\u20AC\\ud83d\\uDE00\"", "Aä€😀");
    decodes("\"\\ud83d!\\ude00\\u0000\"", "\uFFFD!\uFFFD\uFFFD");
    decodes("\"\\ud83d\\u005a\"", "\uFFFDZ");
}
