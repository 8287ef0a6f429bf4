/* Goal: each line that a program can write is understood, or refused in words that name what is
 * wrong and what would be right. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "program/host.h"

static struct trace_header header = { .elect = { .nodes = 3, .programs = true } };
static struct parsed_line parsed;
static char wrong[EVENT_TEXT_BYTES];

static bool reads(const char *line) {
    struct text text = text_in(wrong, sizeof wrong);
    return program_parse(&header, line, strlen(line), &parsed, &text);
}

/* A `state` with these fields. */
static bool state_reads(const char *fields) {
    static char line[300]; /* which `parsed` points into */
    struct text text = text_in(line, sizeof line);
    text_add(&text, "{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\"");
    text_add(&text, fields);
    text_add(&text, "}}");
    const bool good = reads(line);
    assert_int_equal(parsed.kind, PARSED_STATE);
    return good;
}

static void a_message_has_a_type_and_maybe_a_term(void **state) {
    assert_true(reads("{\"src\":\"A\",\"dest\":\"C\",\"body\":{\"type\":\"ask\",\"term\":7}}"));
    assert_int_equal(parsed.kind, PARSED_MESSAGE);
    assert_int_equal(parsed.to, 2);
    assert_string_equal(parsed.type, "ask");
    assert_int_equal(parsed.term, 7);
    assert_int_equal(parsed.msg_id, -1);
    assert_true(
        reads(" { \"body\" : {\"msg_id\":3,\"term\":\"x\",\"type\":\"ask\"}, \"dest\":\"A\" } "));
    assert_int_equal(parsed.to, 0);
    assert_int_equal(parsed.msg_id, 3);
    assert_int_equal(parsed.term, TERM_NONE);
}

static void names_may_be_spelled_as_in_other_languages(void **state) {
    assert_true(reads("{\"Dest\":\"C\",\"Body\":{\"Type\":\"ask\",\"Term\":7,\"MsgID\":3}}"));
    assert_int_equal(parsed.to, 2);
    assert_string_equal(parsed.type, "ask");
    assert_int_equal(parsed.term, 7);
    assert_int_equal(parsed.msg_id, 3);
    assert_true(state_reads(",\"Role\":\"leader\",\"wakeInMs\":20"));
    assert_int_equal(parsed.fields, STATE_HAS_ROLE | STATE_HAS_WAKE);
}

static void each_field_of_a_state_is_read(void **state) {
    assert_true(state_reads(""));
    assert_int_equal(parsed.fields, 0);
    assert_true(state_reads(",\"role\":\"leader\",\"term\":4,\"leader\":\"B\",\"wake_in_ms\":20,"
                            "\"lease_ms\":30,\"why\":\"more votes\",\"memory\":[1,{}]"));
    assert_int_equal(parsed.fields, STATE_HAS_ROLE | STATE_HAS_TERM | STATE_HAS_LEADER |
                                        STATE_HAS_WAKE | STATE_HAS_LEASE | STATE_HAS_WHY |
                                        STATE_HAS_MEMORY);
    assert_string_equal(parsed.role, "leader");
    assert_int_equal(parsed.term, 4);
    assert_int_equal(parsed.leader, 1);
    assert_int_equal(parsed.wake_us, 20 * US_PER_MS);
    assert_int_equal(parsed.lease_us, 30 * US_PER_MS);
    assert_memory_equal(parsed.why, "\"more votes\"", 12);
    assert_memory_equal(parsed.memory, "[1,{}]", 6);
    assert_true(state_reads(",\"leader\":null,\"wake_in_ms\":null,\"msg_id\":1,\"in_reply_to\":2"));
    assert_int_equal(parsed.fields, STATE_HAS_LEADER | STATE_HAS_WAKE);
    assert_int_equal(parsed.leader, NODE_NONE);
    assert_true(parsed.wake_us == TIME_NEVER);
}

static void a_wrong_value_is_left_out_and_named(void **state) {
#define A_ROLE "\"follower\", \"candidate\" or \"leader\""
    static const struct {
        const char *field, *value, *expected;
        unsigned bit;
    } rows[] = {
        { "role", "1", A_ROLE, STATE_HAS_ROLE },
        { "role", "\"\"", A_ROLE, STATE_HAS_ROLE },
        { "term", "-1", "an integer of 0 or more", STATE_HAS_TERM },
        { "term", "1.5", "an integer of 0 or more", STATE_HAS_TERM },
        { "term", "4294967295", "an integer of 0 or more", STATE_HAS_TERM },
        { "term", "\"1\"", "an integer of 0 or more, without quotes", STATE_HAS_TERM },
        { "leader", "\"D\"", "null or one of A, B, C", STATE_HAS_LEADER },
        { "leader", "0", "null or one of A, B, C", STATE_HAS_LEADER },
        { "wake_in_ms", "0", "an integer of 1 or more, or null", STATE_HAS_WAKE },
        { "wake_in_ms", "12.5", "an integer of 1 or more, or null", STATE_HAS_WAKE },
        { "wake_in_ms", "1000000001", "an integer of 1 or more, or null", STATE_HAS_WAKE },
        { "lease_ms", "null", "an integer of 1 or more", STATE_HAS_LEASE },
        { "why", "[]", "a string", STATE_HAS_WHY },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char fields[100], says[300];
        struct text text = text_in(fields, sizeof fields), expected = text_in(says, sizeof says);
        text_addf(&text, ",\"%s\":%s,\"memory\":1", rows[i].field, rows[i].value);
        text_addf(&expected, "\"%s\" of \"state\" is %s; expected %s", rows[i].field, rows[i].value,
                  rows[i].expected);
        assert_false(state_reads(fields));
        assert_string_equal(wrong, says);
        assert_int_equal(parsed.fields, STATE_HAS_MEMORY);
    }
}

static void of_several_mistakes_the_first_is_named_and_none_counts(void **state) {
    assert_false(state_reads(",\"wake_ms\":5,\"term\":\"x\",\"role\":\"leader\""));
    assert_string_equal(wrong, "\"state\" has no field \"wake_ms\"; did you mean \"wake_in_ms\"?");
    assert_int_equal(parsed.fields, STATE_HAS_ROLE);
    assert_false(state_reads(",\"colour\":5"));
    assert_string_equal(wrong, "\"state\" has no field \"colour\"; it may have role, term, leader, "
                               "wake_in_ms, lease_ms, why, memory");
}

static void what_is_for_ringleader_has_a_type_that_it_knows(void **state) {
    assert_true(reads("{\"dest\":\"ringleader\",\"body\":{\"type\":\"init_ok\"}}"));
    assert_int_equal(parsed.kind, PARSED_READY);
    assert_true(
        reads("{\"dest\":\"ringleader\",\"body\":{\"type\":\"store\",\"value\":[2,\"B\"]}}"));
    assert_int_equal(parsed.kind, PARSED_STORE);
    assert_memory_equal(parsed.body, "[2,\"B\"]", 7);
    assert_false(reads("{\"dest\":\"ringleader\",\"body\":{\"type\":\"store\",\"valu\":1}}"));
    assert_string_equal(wrong, "\"store\" has no field \"value\"");
    assert_false(reads("{\"dest\":\"ringleader\",\"body\":{\"type\":\"stat\"}}"));
    assert_int_equal(parsed.kind, PARSED_IGNORED);
    assert_string_equal(wrong,
                        "\"stat\" is not a message that ringleader knows; did you mean \"state\"?");
    assert_true(reads("{\"dest\":\"ringleader\",\"body\":{\"type\":\"error\",\"code\":10}}"));
    assert_int_equal(parsed.kind, PARSED_IGNORED);
}

static void an_unknown_receiver_is_named_with_the_nearest_there_is(void **state) {
    static const char *const rows[][2] = {
        { "D", "" },
        { "b", "did you mean `B`? " },
        { "AB", "" },
        { "", "" },
        { "ringleadr", "did you mean `ringleader`? " },
        { "\\u001b[2J", "" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char line[200], says[200];
        struct text text = text_in(line, sizeof line), expected = text_in(says, sizeof says);
        text_addf(&text, "{\"dest\":\"%s\",\"body\":{\"type\":\"ask\",\"msg_id\":9}}", rows[i][0]);
        text_addf(&expected,
                  "sends to `%s`, which is not a node; %sthere are A, B, C and ringleader",
                  rows[i][0], rows[i][1]);
        assert_true(reads(line));
        assert_int_equal(parsed.kind, PARSED_UNKNOWN);
        assert_int_equal(parsed.msg_id, 9);
        assert_string_equal(wrong, says);
    }
}

static void nodes_may_have_names_of_their_own(void **state) {
    struct text name = text_local(EVENT_WORD_BYTES);
    text_copy(header.programs.names, sizeof header.programs.names, "n0");
    header_add_name(&header, 2, &name);
    assert_string_equal(name.at, "n2");
    assert_true(reads("{\"dest\":\"n2\",\"body\":{\"type\":\"ask\"}}"));
    assert_int_equal(parsed.to, 2);
    assert_true(reads("{\"dest\":\"N1\",\"body\":{\"type\":\"ask\"}}"));
    assert_int_equal(parsed.kind, PARSED_UNKNOWN);
    assert_string_equal(
        wrong, "sends to `N1`, which is not a node; did you mean `n1`? there are n0, n1, n2 "
               "and ringleader");
    header.programs.names[0] = '\0';
}

/* These words go on from "line 3 on stdout". */
static void what_is_no_message_is_shown_from_where_it_is_wrong(void **state) {
    static const char *const rows[][2] = {
        { "listening on stdin...", "is not a message: `listening on stdin...`; expected "
                                   "{\"dest\":...,\"body\":{\"type\":...}}; "
                                   "print debug output to stderr" },
        { "{'dest': 'B'}", "is not JSON: `{'dest': 'B'}`; strings need double quotes (Python: "
                           "print(json.dumps(...)))" },
        { "{\"dest\": B}", "is not JSON from here on: `B}`" },
        { "{\"dest\": \"B\"", "ends in the middle: `{\"dest\": \"B\"`" },
        { "{\"dest\":\"\xff\"}", "is not UTF-8 here: `\\ufffd\"}`" },
        { "{\"body\":{\"type\":\"ask\"}}",
          "has no \"dest\", the name of a node or ringleader: `{\"body\":{\"type\":\"ask\"}}`" },
        { "{\"dest\":1,\"body\":{}}",
          "has no \"dest\", the name of a node or ringleader: `{\"dest\":1,\"body\":{}}`" },
        { "{\"dest\":\"B\",\"body\":1}",
          "has no \"body\", an object with a \"type\": `{\"dest\":\"B\",\"body\":1}`" },
        { "\x1b[2J\x1b[2J\x1b[2J\x1b[2J\x1b[2J\x1b[2J\x1b[2J",
          "is not a message: `\\u001b[2J\\u001b[2J\\u001b[2J\\u001b[2J\\u001b...`; expected "
          "{\"dest\":...,\"body\":{\"type\":...}}; print debug output to stderr" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_false(reads(rows[i][0]));
        assert_string_equal(wrong, rows[i][1]);
        assert_int_equal(parsed.kind, PARSED_IGNORED);
        assert_null(parsed.body);
    }
    assert_false(reads("{\"dest\":\"B\",\"body\":{\"typ\":\"ask\"}}"));
    assert_string_equal(wrong, "the body {\"typ\":\"ask\"} has no \"type\"");
    assert_non_null(parsed.body);
}

static void an_empty_line_does_no_harm(void **state) {
    assert_true(reads(""));
    assert_true(reads(" \t\r"));
    assert_int_equal(parsed.kind, PARSED_IGNORED);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_has_a_type_and_maybe_a_term),
        cmocka_unit_test(names_may_be_spelled_as_in_other_languages),
        cmocka_unit_test(each_field_of_a_state_is_read),
        cmocka_unit_test(a_wrong_value_is_left_out_and_named),
        cmocka_unit_test(of_several_mistakes_the_first_is_named_and_none_counts),
        cmocka_unit_test(what_is_for_ringleader_has_a_type_that_it_knows),
        cmocka_unit_test(an_unknown_receiver_is_named_with_the_nearest_there_is),
        cmocka_unit_test(nodes_may_have_names_of_their_own),
        cmocka_unit_test(what_is_no_message_is_shown_from_where_it_is_wrong),
        cmocka_unit_test(an_empty_line_does_no_harm),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
