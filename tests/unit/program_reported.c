/* What a `state` line claims, and what only stays as it was. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "program/host.h"

static const struct trace_header header = { .elect = { .nodes = 3, .programs = true } };
static struct reported node;

static int begin(void **state) {
    node = reported_none();
    reported_restart(&node);
    return 0;
}

/* What A claims with these fields of its `state`. */
static unsigned say(const char *fields) {
    char line[200];
    struct parsed_line parsed;
    struct text text = text_in(line, sizeof line), wrong = text_local(EVENT_TEXT_BYTES);
    text_addf(&text, "{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\"%s}}", fields);
    assert_true(program_parse(&header, line, text.length, &parsed, &wrong));
    return reported_update(&node, 0, &parsed);
}

static void a_field_that_is_left_out_keeps_its_value(void **state) {
    assert_int_equal(say(",\"role\":\"follower\",\"term\":1,\"leader\":\"B\""),
                     REPORTS_ROLE | REPORTS_FOLLOW);
    assert_int_equal(say(""), 0);
    assert_int_equal(node.term, 1);
    assert_int_equal(node.leader, 1);
}

static void in_a_new_term_only_what_is_said_is_claimed(void **state) {
    (void)say(",\"term\":1,\"leader\":\"B\"");
    assert_int_equal(say(",\"term\":2"), REPORTS_ROLE);
    assert_int_equal(say(",\"term\":3,\"leader\":\"B\""), REPORTS_ROLE | REPORTS_FOLLOW);
    assert_int_equal(say(",\"role\":\"leader\""), REPORTS_ROLE | REPORTS_LEADS);
    assert_int_equal(say(",\"term\":4"), REPORTS_ROLE);
    assert_int_equal(say(",\"term\":5,\"role\":\"leader\""), REPORTS_ROLE | REPORTS_LEADS);
}

static void a_lease_is_claimed_for_as_long_as_it_says(void **state) {
    assert_int_equal(say(",\"role\":\"follower\",\"lease_ms\":100"), 0);
    assert_int_equal(say(",\"role\":\"leader\",\"lease_ms\":100"), REPORTS_ROLE | REPORTS_LEADS);
    assert_int_equal(say(",\"role\":\"leader\""), 0);
    assert_int_equal(say(",\"lease_ms\":100"), REPORTS_LEADS);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_field_that_is_left_out_keeps_its_value, begin),
        cmocka_unit_test_setup(in_a_new_term_only_what_is_said_is_claimed, begin),
        cmocka_unit_test_setup(a_lease_is_claimed_for_as_long_as_it_says, begin),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
