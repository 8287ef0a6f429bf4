/* Goal: what RFC 8259 allows is read, everything else is refused at the byte that cannot stand
 * there.  Method: good and bad texts by hand; every beginning of a good one. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base.h"

static size_t wrong;

/* From a copy that is exactly as long, so that a sanitizer sees a look beyond it. */
static bool check_bytes(const char *text, size_t length) {
    char *copy = malloc(length + (length == 0));
    assert_non_null(copy);
    memcpy(copy, text, length);
    const bool good = json_check(copy, length, &wrong);
    free(copy);
    return good;
}

/* The value of an object's member. */
static bool check_value(const char *value) {
    char text[100];
    snprintf(text, sizeof text, "{\"\":%s}", value);
    const bool good = check_bytes(text, strlen(text));
    wrong -= strlen("{\"\":");
    return good;
}

static void what_the_grammar_allows_is_good(void **state) {
    static const char *const good[] = {
        "{}",
        "[]",
        "null",
        "true",
        "false",
        "0",
        "-0",
        "-17",
        "1.5",
        "1e9",
        "1E-9",
        "0.25e+3",
        "\"\"",
        " \t\r\n[ 1 , { \"a\" : [ ] } ] ",
        "{\"a\":1,\"a\":2}",
        "\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00e4\\uD83D\\uDE00\"",
        "\"\xc3\xa4 \xf0\x9f\x98\x80 \x7f\"",
    };
    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        if (!check_value(good[i])) fail_msg("%s: wrong at %zu", good[i], wrong);
    }
}

static void anything_else_is_wrong_where_it_stands(void **state) {
    static const struct {
        const char *text;
        size_t wrong;
    } bad[] = {
        { "", 0 },
        { "  ", 2 },
        { "nul", 3 },
        { "nil", 1 },
        { "00", 1 },
        { "01", 1 },
        { "+1", 0 },
        { "-", 1 },
        { "1.", 2 },
        { ".5", 0 },
        { "1e", 2 },
        { "1 2", 2 },
        { "[1,]", 3 },
        { "[1", 2 },
        { "[1}", 2 },
        { "{\"a\"}", 4 },
        { "{\"a\":}", 5 },
        { "{a:1}", 1 },
        { "{\"a\":1,}", 7 },
        { "'a'", 0 },

        { "\"\\x\"", 2 },
        { "\"\\u12\"", 5 },
        { "\"\n\"", 1 },
        { "\"\xff\"", 1 },
        { "\"\xc0\x80\"", 1 },
        { "\"\xed\xa0\x80\"", 1 },

    };
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        const bool good = check_value(bad[i].text);
        if (good || wrong != bad[i].wrong) fail_msg("%s: wrong at %zu", bad[i].text, wrong);
    }
    assert_false(check_bytes("{\0}", 3));
    assert_int_equal(wrong, 1);
    assert_false(check_bytes(" 17", 3)); /* no object */
    assert_int_equal(wrong, 1);
    assert_false(check_bytes("{}{}", 4));
    assert_int_equal(wrong, 2);
}

static void a_text_that_ends_too_early_is_wrong_at_its_end(void **state) {
    static const char text[] = "{\"a\":[1.5,-2e3,true,null,\"\\u00e4\xc3\xa4\"],\"b\":{}}";
    for (size_t length = 0; length + 1 < sizeof text; length++) {
        assert_false(check_bytes(text, length));
        assert_int_equal(wrong, length);
    }
    assert_true(check_bytes(text, sizeof text - 1));
}

static void depth_has_an_end(void **state) {
    static char text[200000] = "{\"\":";
    const size_t first = strlen(text), lists = JSON_DEPTH_MAX - 1;
    memset(text + first, '[', sizeof text - first);
    assert_false(check_bytes(text, sizeof text));
    assert_int_equal(wrong, first + lists);
    memset(text + first + lists, ']', lists);
    text[first + 2 * lists] = '}';
    assert_true(check_bytes(text, first + 2 * lists + 1));
}

static void members_come_one_by_one(void **state) {
    static const char text[] = " { \"a\" : [ \"x\" , 2 ] , \"\\u0062\":{\"}\":\"]\"},\"c\":-7 }";
    struct json_member member, item;
    const char *at = text;
    int64_t number;
    assert_true(check_bytes(text, sizeof text - 1));
    assert_int_equal(json_type_of(at + 1), JSON_OBJECT);

    assert_true(json_next(&at, &member));
    assert_true(json_string_is(member.name, "a"));
    const char *list = member.value;
    assert_int_equal(json_type_of(list), JSON_LIST);
    assert_true(json_next(&list, &item));
    assert_null(item.name);
    assert_true(json_string_is(item.value, "x"));
    assert_true(json_next(&list, &item));
    assert_true(json_integer(item.value, &number) && number == 2);
    assert_false(json_next(&list, &item));
    assert_false(json_next(&list, &item));

    assert_true(json_next(&at, &member));
    assert_true(json_string_is(member.name, "b"));
    char quoted[20];
    struct text quote = text_in(quoted, sizeof quoted);
    json_quote(member.value, &quote);
    assert_string_equal(quoted, "{\"}\":\"]\"}");
    assert_true(json_next(&at, &member));
    assert_true(json_integer(member.value, &number) && number == -7);
    assert_false(json_next(&at, &member));
    at = "{ }";
    assert_false(json_next(&at, &member));
}

static void numbers_are_integers_or_fractions(void **state) {
    int64_t number;
    assert_int_equal(json_type_of("12,"), JSON_INTEGER);
    assert_int_equal(json_type_of("-0.5,"), JSON_FRACTION);
    assert_int_equal(json_type_of("1e3,"), JSON_FRACTION);
    assert_true(json_integer("9223372036854775807]", &number) && number == INT64_MAX);
    assert_false(json_integer("9223372036854775808]", &number));
}

static void strings_are_decoded(void **state) {
    static const char *const rows[][2] = {
        { "\"\\\"\\\\\\/\\b\\f\\n\\r\\t\"", "\"\\/\b\f\n\r\t" },
        { "\"\\u0041\\u00e4\\u20AC\\ud83d\\uDE00\"", "A\xc3\xa4\xe2\x82\xac\xf0\x9f\x98\x80" },
        { "\"\\ud83d!\\ude00\\u0000\"", "\xef\xbf\xbd!\xef\xbf\xbd\xef\xbf\xbd" },
        { "\"\\ud83d\\u0041\"", "\xef\xbf\xbd"
                                "A" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char buffer[40];
        struct text out = text_in(buffer, sizeof buffer);
        json_string(rows[i][0], &out);
        assert_string_equal(buffer, rows[i][1]);
        assert_true(json_string_is(rows[i][0], rows[i][1]));
        assert_false(json_string_is(rows[i][0], ""));
        buffer[out.length - 1] = '\0';
        assert_false(json_string_is(rows[i][0], buffer));
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_the_grammar_allows_is_good),
        cmocka_unit_test(anything_else_is_wrong_where_it_stands),
        cmocka_unit_test(a_text_that_ends_too_early_is_wrong_at_its_end),
        cmocka_unit_test(depth_has_an_end),
        cmocka_unit_test(members_come_one_by_one),
        cmocka_unit_test(numbers_are_integers_or_fractions),
        cmocka_unit_test(strings_are_decoded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
