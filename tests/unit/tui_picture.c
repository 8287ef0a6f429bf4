/* Goal: an SVG picture has closed lines in every viewer.  Method: small screens, written to a
 * file in memory and read back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "tui/draw/draw.h"

static struct cells cells;
static char *made;

static const char *svg_of(int rows, const char *const *lines) {
    size_t length = 0;
    free(made);
    made = NULL;
    cells_clear(&cells, rows, 20);
    for (int row = 0; row < rows; row++)
        (void)cells_text(&cells, (struct rect){ 0, 0, rows, 20 }, row, 0, STYLE_PLAIN, lines[row]);
    FILE *out = open_memstream(&made, &length);
    assert_non_null(out);
    picture_write(&cells, PICTURE_SVG, THEME_DARK, DEPTH_256, out);
    assert_int_equal(fclose(out), 0);
    return made;
}

static void lines_are_drawn_and_words_written(void **state) {
    const char *const box[] = { "╭─ a ───╮", "│ <&> │", "╰───────╯" };
    const char *svg = svg_of(3, box);
    assert_null(strstr(svg, "─"));
    assert_null(strstr(svg, "│"));
    assert_non_null(strstr(svg, "&lt;&amp;&gt;"));
    assert_non_null(strstr(svg, "M57 21.5h27")); /* three cells in one line */
}

/* A browser makes one of several, but not of no-break spaces. */
static void blanks_stay_as_many_as_they_are(void **state) {
    const char *const words[] = { "a  b c ── d" };
    const char *svg = svg_of(1, words);
    assert_non_null(strstr(svg, "<text x=\"12\" y=\"26\">a</text>"));
    assert_non_null(strstr(svg, "<text x=\"39\" y=\"26\" textLength=\"72\">b c"));
    assert_non_null(strstr(svg, "c \u00a0\u00a0\u00a0d</text>"));
}

/* From one row into the next, also where edges are smoothed. */
static void a_vertical_line_reaches_the_next_row(void **state) {
    const char *const pillars[] = { "│┃█", "│┃█" };
    const char *svg = svg_of(2, pillars);
    assert_null(strstr(svg, "<text"));
    assert_non_null(strstr(svg, "d=\"M12 12m4.5-.25v19.5\""));
    assert_non_null(strstr(svg, "d=\"M12 31m4.5-.25v19.5\""));
    assert_non_null(strstr(svg, "stroke-width=\"3\" d=\"M21 12m4.5-.25v19.5\""));
    assert_non_null(strstr(svg, "stroke-width=\"9\" d=\"M30 12m4.5-.25v19.5\""));
}

static int forget(void **state) {
    free(made);
    return 0;
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lines_are_drawn_and_words_written),
        cmocka_unit_test(blanks_stay_as_many_as_they_are),
        cmocka_unit_test(a_vertical_line_reaches_the_next_row),
    };
    return cmocka_run_group_tests(tests, NULL, forget);
}
