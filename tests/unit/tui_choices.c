/* Goal: what can be chosen is read, refused and written in one language. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tui/choices.h"
#include "tui/pages/pages.h"

static struct choice choice;
static struct statement_error error;

static bool reads(const char *line) {
    return choice_parse(line, strlen(line), &choice, &error);
}

static void refuses(const char *line, uint32_t column, const char *message) {
    assert_false(reads(line));
    assert_int_equal(error.column, column);
    if (strstr(error.message, message) == NULL) fail_msg("%s: %s", line, error.message);
}

static void each_choice_is_read(void **state) {
    assert_true(reads("theme colour-blind"));
    assert_int_equal(choice.kind, CHOICE_THEME);
    assert_int_equal(choice.theme, THEME_COLOUR_BLIND);
    assert_true(reads("  speed  0.05x  # slow"));
    assert_int_equal(choice.kind, CHOICE_SPEED);
    assert_int_equal(choice.speed_permille, 50);
    assert_true(reads("speed auto"));
    assert_int_equal(choice.speed_permille, 0);
    assert_true(reads(" # nothing"));
    assert_int_equal(choice.kind, CHOICE_COUNT);
}

static void a_mistake_is_told_with_what_was_expected(void **state) {
    refuses("teme light", 1, "did you mean `theme`?");
    refuses("theme lihgt", 7, "did you mean `light`?");
    refuses("theme", 6, "the line ends here, but expected one of dark, light");
    refuses("theme light now", 13, "`now` is too much");
    for (const char *const *speed =
             (const char *const[]){ "speed 0", "speed 0.009", "speed 10.1", "speed x", "speed 50%",
                                    "speed -1", NULL };
         *speed != NULL; speed++) {
        refuses(*speed, 7, "expected a speed from 0.01 to 10, or auto");
    }
}

static void what_is_so_anyway_is_not_written(void **state) {
    struct choices choices = { .theme = THEME_DARK };
    struct text lines = text_local(200);
    for (int i = 0; i < CHOICE_COUNT; i++) choices_print(&choices, (enum choice_kind)i, &lines);
    assert_string_equal(lines.at, "");
    choices = (struct choices){ .theme = THEME_MONO, .speed_permille = 1000 };
    for (int i = 0; i < CHOICE_COUNT; i++) choices_print(&choices, (enum choice_kind)i, &lines);
    assert_string_equal(lines.at, "theme mono\nspeed 1\n");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_choice_is_read),
        cmocka_unit_test(a_mistake_is_told_with_what_was_expected),
        cmocka_unit_test(what_is_so_anyway_is_not_written),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
