/* Tests that secrets in a log are hidden before any other processing. */
#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/secrets.h"
#include "runtime/program/redact.h"

#include "unit/logs_fixture.h"

/* In the lines of these tests, ` stands for a double quote and ^ for a backslash. */
static void replace(char *line, const char *from, const char *to) {
    for (char *at = line; (at = strpbrk(at, from)) != NULL; at++)
        *at = to[strchr(from, *at) - from];
}

static void hidden(const char *line, struct text *out) {
    char *copy = text_temp("%s", line);
    replace(copy, "`^", "\"\\");
    secrets_redact(copy);
    replace(copy, "\"\\", "`^");
    text_append(out, text_equal(copy, line) ? "unchanged" : copy);
}

TEST(the_value_of_a_key_is_hidden_however_it_is_quoted) {
    SCRIPT(hidden, "db_password=a,b`c user=u            => db_password=***** user=u\n"
                   "PASSWORD 'it''s so' x               => PASSWORD '********' x\n"
                   "password='cut of                    => password='******\n"
                   "{`password`: `a ^`b^^`, `k`: 1}     => {`password`: `*******`, `k`: 1}\n"
                   "{`password`:1234,`k`:1}             => {`password`:****,`k`:1}\n"
                   "{`password`:[`a`,`b`]}              => {`password`:[*******]}\n"
                   "{`m`:`password=abc`,`k`:1}          => {`m`:`password=***`,`k`:1}\n"
                   "`{^`passwd^`:^`a^^^` b^`}`          => `{^`passwd^`:^`*******^`}`\n"
                   "password^u003d^u0027a b^u0027 x     => password^u003d^u0027***^u0027 x\n"
                   "1,`{``password``:``a b``,``k``:1}`  => 1,`{``password``:``***``,``k``:1}`\n");
}

TEST(escapes_and_the_end_of_an_enclosing_string_are_recognised) {
    SCRIPT(hidden, "{`u`:`x:^/^/u:ab@h`,`n`:`r@h`}   => {`u`:`x:^/^/u:**@h`,`n`:`r@h`}\n"
                   "{`m`:`token^u003d42`,`k`:`v`}    => unchanged\n"
                   "{`m`:`bad password`,`k`:`v`}     => unchanged\n"
                   "{`m`:`password=`,`k`:`v`}        => unchanged\n"
                   "{`password`:``,`k`:`v`}          => unchanged\n"
                   "{`u`:`http://h:80`,`n`:`r@h`}    => unchanged\n");
}

/* Checks a row of tests/data/secrets.txt, without its first word. */
static void check_row(const char *row, bool is_label) {
    struct text line = text_local(256), expected = text_local(256);
    for (bool is_secret = false; *row != '\0'; row++) {
        if (*row == '<' || *row == '>') {
            is_secret = *row == '<';
            continue;
        }
        text_append_char(&line, *row);
        text_append_char(&expected, is_secret ? '*' : *row);
    }

    if (is_label)
        redact_in_place(line.data, line.length);
    else
        secrets_redact(line.data);
    assert_string_equal(line.data, expected.data);
}

TEST(the_shared_examples_hold) {
    assert_true(redact_register("abc", secrets_ends_in_label));
    FILE *file = fopen("tests/data/secrets.txt", "r");
    assert_non_null(file);
    int checked = 0;
    for (char row[256]; fgets(row, sizeof row, file) != NULL;) {
        row[strcspn(row, "\n")] = '\0';
        if (*row == '\0' || *row == '#' ||
            (text_starts_with(row, "setting") && is_digit(strchr(row, '=')[2])))
            continue;
        check_row(strchr(row, ' ') + 1, text_starts_with(row, "label"));
        checked++;
    }
    fclose(file);
    assert_true(checked > 0);
}

TEST(a_quotation_that_begins_within_a_password_does_not_show_it) {
    const struct facts *facts = read_log(
        text_temp("2024-03-05 07:00:00 password='%050d%050d SECRET' begins %060d\n", 0, 0, 0));
    EXPECT_TEXT(facts->logs->facts->line.text, "2024-03-05 07:00:00 …[...]");
    assert_null(strstr(facts->logs->facts->line.text, "SECRET"));
}

TEST(a_field_captures_no_password) {
    const struct facts *facts = read_log("2024-03-05 07:00:00 owner x://u:SECRET@h; I am a\n");
    assert_string_equal(facts->logs->facts->names.who, "x://u:******@h");
}

TEST(a_password_is_hidden_in_flattened_and_in_wrapped_records) {
    assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
    FOR_EACH (line, "{\"msg\":\"m\",\"passwd\":\"a b\"}",
              "{\"MESSAGE\":[109,32,112,97,115,115,119,100,61,97,98,99]}",
              "{\"log\":\"m passwd\\u001b[0m=abc\"}") {
        struct parsed_line_info found;
        log_input_explain(reader, line, &found);
        assert_string_equal(found.text, "m passwd=***");
    }
}
