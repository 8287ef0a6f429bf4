/* Tests the description of how two responses of a nondeterministic program differ.  In this file, '
 * stands for ". */
#include "unit/test.h"

#include "runtime/program/response_diff.h"

static void replace_all(char *text, char old, char new) {
    while ((text = strchr(text, old)) != NULL)
        *text = new;
}

static struct response response_with(const char *line) {
    struct response response = { .line_count = 0 };
    char json[300];
    text_copy(json, sizeof json, line);
    replace_all(json, '\'', '"');

    (void)response_add_line(&response, "{}", 2);
    if (json[0] != '\0')
        (void)response_add_line(&response, json, strlen(json));
    return response;
}

static void differ(const char *first, const char *second, const char *expected) {
    struct response a = response_with(first), b = response_with(second);
    struct text reported = text_local(300);
    response_diff_describe(&a, &b, &reported);
    response_free(&a);
    response_free(&b);

    replace_all(reported.data, '"', '\'');
    EXPECT_TEXT(reported.data, expected);
}

#define HI(fields) "{'dest':'B','body':{'type':'hi'," fields "}}"
#define DIGITS "012345678901234567890123456789012345678901234567890123456789"

TEST(the_field_is_named_by_its_path) {
    differ(HI("'n':1,'id':'x'"), HI("'n':1,'id':'y'"), "`id` of its 'hi' was 'x', and 'y'");
    differ(HI("'a':[1,{'b':2}]"), HI("'a':[1,{'b':25}]"), "`a[1].b` of its 'hi' was 2, and 25");
}

TEST(a_field_an_item_or_a_line_may_be_missing) {
    differ(HI("'n':1"), HI("'n':1,'id':2"), "`id` of its 'hi' was missing, and 2");
    differ(HI("'a':[1,2]"), HI("'a':[1]"), "`a[1]` of its 'hi' was 2, and missing");
    differ("up", "", "a line was up, and missing");
}

TEST(the_type_and_the_receiver_come_before_other_fields) {
    differ(HI("'n':1"), "{'dest':'C','body':{'type':'ho'}}",
           "`type` of a message was 'hi', and 'ho'");
    differ(HI("'n':1"), "{'body':{'type':'hi','n':2},'dest':'C'}",
           "`dest` of its 'hi' was 'B', and 'C'");
}

TEST(equal_members_may_come_in_another_order) {
    differ(HI("'m':{'A':1,'B':2}"), HI("'m':{'B':2,'A':1}"),
           "the order in `m` of its 'hi' was {'A':1,'B':2}, and {'B':2,'A':1}");
}

TEST(values_are_shown_where_they_differ_and_control_characters_are_escaped) {
    differ(HI("'s':'" DIGITS "x'"), HI("'s':'" DIGITS "y'"),
           "`s` of its 'hi' was ...0123456789x', and ...0123456789y'");
    differ(HI("'\\u001b':'\xc2\x9b'"), HI("'\\u001b':1"),
           "`\\u001b` of its 'hi' was '\\u009b', and 1");
}
