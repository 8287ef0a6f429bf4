/* How scripts of keys are parsed and refused.  The transcripts play them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tui/dashboard.h"

static struct statement_error error;

static uint32_t parse(const char *text) {
    return script_parse(text, strlen(text), false, &error);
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
    assert_int_equal(script_parse("key \0k", 6, false, &error), 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(mistakes_say_line_column_and_what_was_meant),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
