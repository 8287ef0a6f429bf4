/* How scripts of keys are parsed and refused.  The transcripts play them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tui/script.h"

static struct script script;
static struct statement_error error;

static uint32_t parse(const char *text) {
    return script_parse(&script, text, strlen(text), &error);
}

static void keys_are_named_typed_or_pasted(void **state) {
    const int wanted[] = { 'k', CODE_BACKTAB, CONTROL('L'),     '^', ':',           'h',
                           '"', '#',          CODE_PASTE_BEGIN, 'K', CODE_PASTE_END };
    assert_int_equal(parse("key k S-Tab ^L ^ # a comment\r\n\n"
                           "  type :h # another\n"
                           "type \"\\\"#\"\n"
                           "paste \"K\""),
                     0);
    assert_int_equal(script.count, COUNT_OF(wanted));
    for (int i = 0; i < script.count; i++) assert_int_equal(script.step[i].key.code, wanted[i]);
}

static void a_timeout_holds_for_the_waits_after_it(void **state) {
    assert_int_equal(parse("wait \"a\"\ntimeout 1s\nwait \"b\"\nwait \"c\" 2s"), 0);
    assert_int_equal(script.step[0].timeout_us, 20 * US_PER_S);
    assert_int_equal(script.step[1].timeout_us, US_PER_S);
    assert_int_equal(script.step[2].timeout_us, 2 * US_PER_S);
}

static void mistakes_say_line_column_and_what_was_meant(void **state) {
    static const struct {
        const char *text;
        uint32_t line, column;
        const char *says;
    } cases[] = {
        { "key k\n  wiat \"x\"", 2, 3, "did you mean `wait`?" },
        { "key", 1, 4, "expected one of Enter, Esc" },
        { "key k Entr", 1, 7, "did you mean `Enter`?" },
        { "key xyzzy", 1, 5, "not `xyzzy`" },
        { "wait x", 1, 6, "expected a text in \"...\"" },
        { "wait \"x", 1, 6, "no closing \"" },
        { "wait \"\"", 1, 6, "the text is empty" },
        { "wait \"x\" 5", 1, 10, "`5` needs a unit" },
        { "wait \"x\" 5s 6s", 1, 13, "expected the end of the line" },
        { "sleep 0s", 1, 7, "a duration above 0" },
        { "resize 0x5", 1, 8, "expected COLUMNSxROWS" },
        { "resize 80x24x", 1, 8, "expected COLUMNSxROWS" },
        { "click 3", 1, 8, "expected a column of the screen" },
        { "click 111 3", 1, 7, "expected a row of the screen" },
        { "type \"\xc3\xa4\"", 1, 6, "only ASCII" },
        { "quit now", 1, 6, "expected the end of the line" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_int_equal(parse(cases[i].text), cases[i].line);
        assert_int_equal(error.column, cases[i].column);
        if (strstr(error.message, cases[i].says) == NULL) fail_msg("said: %s", error.message);
    }
    assert_int_equal(script_parse(&script, "key \0k", 6, &error), 1);
}

static void too_many_steps_are_refused(void **state) {
    static char text[2 * SCRIPT_STEPS_MAX + 100];
    strcpy(text, "key");
    for (int i = 0; i < SCRIPT_STEPS_MAX; i++) memcpy(text + 3 + 2 * i, " k", 3);
    assert_int_equal(parse(text), 0);
    strcat(text, " k");
    assert_int_equal(parse(text), 1);
    assert_non_null(strstr(error.message, "too many steps"));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(keys_are_named_typed_or_pasted),
        cmocka_unit_test(a_timeout_holds_for_the_waits_after_it),
        cmocka_unit_test(mistakes_say_line_column_and_what_was_meant),
        cmocka_unit_test(too_many_steps_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
