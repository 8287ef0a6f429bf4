/* Goal: a page of the manual reads well on a terminal, whatever its width. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "io.h"
#include "commands/page.h"

static char printed[100000];

static const char *page(const char *markdown, int columns, bool bold) {
    FILE *out = fmemopen(printed, sizeof printed, "w");
    assert_non_null(out);
    page_print(out, markdown, columns, bold);
    assert_int_equal(fclose(out), 0);
    return printed;
}

static void paragraphs_are_filled(void **state) {
    assert_string_equal(
        page("# A page\n\n\nOne two three four five six,\nseven eight nine.\n", 32, false),
        "A page\n\n  One two three four five six,\n  seven eight nine.\n");
}

static void only_words_are_left_of_links_pictures_comments_and_stress(void **state) {
    assert_string_equal(
        page("![no](a.svg)\n\n<!-- no\nno -->\nSee [the *other*\npage](b.md#c), [WHAT], "
             "**now**: 2 * 3 \\* 4.\n",
             80, false),
        "  See the other page, [WHAT], now: 2 * 3 * 4.\n");
}

static void points_hang(void **state) {
    assert_string_equal(
        page("- one two three four five six seven\n- two\n\n12. one two three four\n    "
             "five six seven\n",
             32, false),
        "  - one two three four five six\n    seven\n  - two\n\n"
        "  12. one two three four five\n      six seven\n");
}

static void code_stays_as_it_is(void **state) {
    assert_string_equal(
        page("Run:\n\n```sh\n# *no* heading\n\n    a | b   `c`\n```\nThen.\n", 30, false),
        "  Run:\n\n    # *no* heading\n\n        a | b   `c`\n  Then.\n");
}

static void a_file_has_its_name_above(void **state) {
    assert_string_equal(page("```ini a.ring\nnodes 5\n```\n", 30, false),
                        "  a.ring:\n    nodes 5\n");
}

static void tables_are_aligned_and_their_last_column_wraps(void **state) {
    assert_string_equal(
        page("| key | does |\n|---|---|\n| `K` | kills the leader, and then some |\n"
             "| `a \\| b` | |\n",
             32, false),
        "  key      does\n"
        "  `K`      kills the leader, and\n"
        "           then some\n"
        "  `a | b`\n");
}

/* Where other columns wrap, too, an empty line tells the rows apart. */
static void wide_columns_give_way(void **state) {
    assert_string_equal(page("| | |\n|--|--|\n| one two three four | five six seven eight |\n"
                             "| `a b c d e f g h i j k l m n o p q r` | `x` |\n",
                             30, false),
                        "  one two three  five six\n  four           seven eight\n\n"
                        "  `a b c d e f   `x`\n  g h i j k l m\n  n o p q r`\n");
}

static void what_is_bold_ends_with_its_line(void **state) {
    assert_string_equal(page("## Head line\n`one two` **three `four`** five\n", 30, true),
                        "\x1b[1mHead\x1b[22m \x1b[1mline\x1b[22m\n"
                        "  \x1b[1mone\x1b[22m \x1b[1mtwo\x1b[22m \x1b[1mthree\x1b[22m "
                        "\x1b[1m\x1b[1mfour\x1b[1m\x1b[22m five\n");
}

static void every_page_fits_into_80_columns_and_has_no_signs_left_but_in_its_code(void **state) {
    static const char *const signs[] = { "](", "**", "<!--", "```", "| " };
    assert_true(manual_page_count > 0);
    for (int i = 0; i < manual_page_count; i++) {
        const char *at = page(manual_pages[i].bytes, 80, false), *next;
        for (; (next = strchr(at, '\n')) != NULL; at = next + 1) {
            char line[1000];
            int columns = 0;
            snprintf(line, sizeof line, "%.*s", (int)(next - at), at);
            for (const char *each = line; *each != '\0'; each++) columns += (*each & 0xc0) != 0x80;
            bool good = columns <= 80;
            for (size_t j = 0; j < sizeof signs / sizeof signs[0]; j++) {
                const bool in_code = strchr(line, '`') != NULL;
                good = good && (in_code || strstr(line, signs[j]) == NULL);
            }
            if (!good && strncmp(line, "    ", 4) != 0) {
                fail_msg("%s: %s", manual_pages[i].name, line);
            }
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(paragraphs_are_filled),
        cmocka_unit_test(only_words_are_left_of_links_pictures_comments_and_stress),
        cmocka_unit_test(points_hang),
        cmocka_unit_test(code_stays_as_it_is),
        cmocka_unit_test(a_file_has_its_name_above),
        cmocka_unit_test(tables_are_aligned_and_their_last_column_wraps),
        cmocka_unit_test(wide_columns_give_way),
        cmocka_unit_test(what_is_bold_ends_with_its_line),
        cmocka_unit_test(every_page_fits_into_80_columns_and_has_no_signs_left_but_in_its_code),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
