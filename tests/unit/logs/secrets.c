/* Tests that passwords in a log are hidden before any other processing. */
#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/secrets.h"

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
                   "PassWD = abc x                      => PassWD = *** x\n"
                   "{User:u Password:abc Port:1}        => {User:u Password:*** Port:1}\n"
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

TEST(the_password_of_a_url_is_hidden) {
    SCRIPT(hidden, "postgres://user:abc@host:1/db a@b => postgres://user:***@host:1/db a@b\n"
                   "redis://:abc@                     => redis://:***@\n"
                   "x://me@site:1a@b:/c@host          => x://me@site:*******@host\n"
                   "x://u:a@h:1,x://u:12@i:1          => x://u:*@h:1,x://u:**@i:1\n"
                   "{`u`:`x:^/^/u:ab@h`,`n`:`r@h`}    => {`u`:`x:^/^/u:**@h`,`n`:`r@h`}\n");
}

TEST(text_that_is_not_a_password_is_unchanged) {
    SCRIPT(hidden, "password authentication failed   => unchanged\n"
                   "denied (using password: YES)     => unchanged\n"
                   "{`m`:`bad password`,`k`:`v`}     => unchanged\n"
                   "{`m`:`password=`,`k`:`v`}        => unchanged\n"
                   "{`password`:``,`k`:`v`}          => unchanged\n"
                   "http://host:80/nodes/r@h         => unchanged\n"
                   "http://[::1]:80/r@h              => unchanged\n"
                   "{`u`:`http://h:80`,`n`:`r@h`}    => unchanged\n");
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
