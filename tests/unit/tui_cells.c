/* The grid of cells, and what each style and glyph looks like. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tui/draw/draw.h"

static struct cells cells;
static const struct rect whole = { 0, 0, 5, 20 };

static const char *row_text(int row) {
    static char text[CELLS_ROW_BYTES];
    (void)cells_row_text(&cells, row, text, sizeof text);
    return text;
}

static void a_cleared_grid_is_blank_and_within_limits(void **state) {
    cells_clear(&cells, 0, 100000);
    assert_int_equal(cells.rows, 1);
    assert_int_equal(cells.cols, CELLS_COLS_MAX);
    assert_string_equal(row_text(0), "");
}

static void text_is_clipped_on_every_side(void **state) {
    cells_clear(&cells, 5, 20);
    const struct rect clip = { 1, 5, 2, 4 };
    assert_int_equal(cells_text(&cells, clip, 0, -2, STYLE_PLAIN, "abcdefgh"), 8);
    (void)cells_text(&cells, clip, 2, 0, STYLE_PLAIN, "below");
    (void)cells_text(&cells, clip, -1, 0, STYLE_PLAIN, "above");
    assert_string_equal(row_text(0), "");
    assert_string_equal(row_text(1), "     cdef");
    assert_string_equal(row_text(3), "");
}

static void a_clip_outside_the_grid_draws_nothing(void **state) {
    cells_clear(&cells, 5, 20);
    const struct rect outside = { -3, 18, 20, 20 };
    for (int row = 0; row < 20; row++) {
        (void)cells_text(&cells, outside, row, 0, STYLE_PLAIN, "xyz");
        cells_mark(&cells, outside, row, 0, 9, true);
    }
    assert_string_equal(row_text(0), "                  xy");
    assert_int_equal(cells_at(&cells, outside, 3, 2), 0);
}

static void utf8_goes_in_and_comes_out(void **state) {
    cells_clear(&cells, 5, 20);
    assert_int_equal(cells_text(&cells, whole, 0, 0, STYLE_LEADER, "★ é ✂"), 5);
    assert_string_equal(row_text(0), "★ é ✂");
    assert_int_equal(cells.cell[0][0].rune, 0x2605);
    assert_int_equal(cells.cell[0][0].style, STYLE_LEADER);
    assert_int_equal(text_columns("★ é ✂"), 5);
}

/* Each text is drawn into six columns, then a bar into the seventh. */
static void characters_take_the_columns_that_a_terminal_gives_them(void **state) {
    static const char *const rows[][2] = {
        { "选举", "选举  |" },           { "a选举人", "a选举 |" }, /* never half a character */
        { "👑 e\u0301", "👑 e\u0301  |" }, { "\u0301e", "e     |" }, /* a mark needs a base */
        { "नेता है", "नेता है |" },          { "قائد", "قائد  |" },
        { "\033[J", "\\u001b|" },       /* would command the terminal */
        { "\xe2\x80\xae", "\\u202e|" }, /* would reverse the line */
        { "\xe2\x98", "\\ufffd|" },     /* breaks off */
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        cells_clear(&cells, 5, 20);
        cells_text(&cells, (struct rect){ 0, 0, 1, 6 }, 0, 0, STYLE_PLAIN, rows[i][0]);
        cells_put(&cells, whole, 0, 6, '|', STYLE_PLAIN);
        assert_string_equal(row_text(0), rows[i][1]);
    }
}

static void overwriting_half_a_wide_character_erases_the_other_half(void **state) {
    cells_clear(&cells, 5, 20);
    cells_text(&cells, whole, 0, -1, STYLE_PLAIN, "一二三四五");
    assert_string_equal(row_text(0), " 二三四五");
    cells_text(&cells, whole, 0, 2, STYLE_PLAIN, "ab");
    assert_string_equal(row_text(0), "  ab 四五");
    cells_text(&cells, whole, 0, 6, STYLE_PLAIN, "六");
    assert_string_equal(row_text(0), "  ab  六");
}

static void wide_text_is_wrapped_and_cut_by_columns(void **state) {
    cells_clear(&cells, 5, 20);
    draw_lines(&cells, (struct rect){ 0, 0, 2, 9 }, 0, STYLE_PLAIN, "一二三四五六七八");
    assert_string_equal(row_text(0), " 一二三");
    assert_string_equal(row_text(1), " 四五六…");
}

static const char *update(int rows, int cols) {
    static struct ansi_screen shown;
    static char bytes[ANSI_FRAME_BYTES];
    struct text out = text_in(bytes, sizeof bytes);
    ansi_update(&shown, &cells, rows, cols, THEME_MONO, DEPTH_MONO, &out);
    return bytes;
}

static void a_terminal_gets_only_what_has_changed(void **state) {
    cells_clear(&cells, 5, 20);
    cells_text(&cells, whole, 0, 0, STYLE_TITLE, "A");
    cells_text(&cells, whole, 1, 0, STYLE_PLAIN, "term 1 for 1.0 s");
    assert_string_equal(update(5, 20), "\033[0m\033[H\033[J"
                                       "\033[0m\033[2;1Hterm 1 for 1.0 s"
                                       "\033[0;1m\033[1;1HA");
    assert_string_equal(update(5, 20), "");
    cells_text(&cells, whole, 1, 0, STYLE_PLAIN, "term 2 for 0.1 s");
    assert_string_equal(update(5, 20), "\033[0m\033[2;6H2\033[5C0.1");
    /* The terminal may take this for narrower or wider than we do. */
    cells_text(&cells, whole, 2, 0, STYLE_PLAIN, "选举|");
    assert_string_equal(update(5, 20), "\033[0m\033[3;1H选举\033[3;5H|");
    assert_string_equal(update(1, 4), "\033[0m\033[H\033[J\033[0;1m\033[1;1HA");
}

static void a_row_never_overruns_its_buffer(void **state) {
    char small[8];
    cells_clear(&cells, 5, 20);
    (void)cells_text(&cells, whole, 0, 0, STYLE_PLAIN, "★★★★★");
    memset(small, 'z', sizeof small);
    assert_int_equal(cells_row_text(&cells, 0, small, sizeof small), 6);
    assert_string_equal(small, "★★");
    assert_int_equal(cells_row_text(&cells, 99, small, sizeof small), 0);
}

static void a_click_is_about_what_was_drawn_there_last(void **state) {
    cells_clear(&cells, 5, 20);
    cells_begin(&cells, CLICK_NODE, 3);
    (void)cells_text(&cells, whole, 1, 2, STYLE_PLAIN, "abc");
    cells_end(&cells);
    (void)cells_text(&cells, whole, 1, 4, STYLE_PLAIN, "over it");
    assert_int_equal(cells_click(&cells, 1, 3).on, CLICK_NODE);
    assert_int_equal(cells_click(&cells, 1, 3).number, 3);
    assert_int_equal(cells_click(&cells, 1, 4).on, CLICK_NOTHING);
    assert_int_equal(cells_click(&cells, 1, 20).on, CLICK_NOTHING);
    assert_int_equal(cells_click(&cells, -1, 3).on, CLICK_NOTHING);
}

static void ascii_stands_in_for_every_glyph(void **state) {
    for (uint32_t rune = 0x20; rune <= 0x7e; rune++) {
        assert_int_equal(theme_ascii(rune), (char)rune);
    }
    assert_int_equal(theme_ascii(0x2605), '*');
    assert_int_equal(theme_ascii(0x2500), '-');
    assert_int_equal(theme_ascii(0x1f600), '?');
    assert_int_equal(theme_ascii(0), '?');
}

/* An ellipsis is no full stop; a token is no question and no violation. */
static void ascii_stand_ins_mean_nothing_else(void **state) {
    assert_int_equal(theme_ascii(0x2026), '~');
    const char election = theme_ascii(0x25c7), leader = theme_ascii(0x25c9);
    assert_true(election != leader);
    assert_null(strchr("?!*%+^oX=", election));
    assert_null(strchr("?!*%+^oX=", leader));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_cleared_grid_is_blank_and_within_limits),
        cmocka_unit_test(text_is_clipped_on_every_side),
        cmocka_unit_test(a_clip_outside_the_grid_draws_nothing),
        cmocka_unit_test(utf8_goes_in_and_comes_out),
        cmocka_unit_test(characters_take_the_columns_that_a_terminal_gives_them),
        cmocka_unit_test(overwriting_half_a_wide_character_erases_the_other_half),
        cmocka_unit_test(wide_text_is_wrapped_and_cut_by_columns),
        cmocka_unit_test(a_terminal_gets_only_what_has_changed),
        cmocka_unit_test(a_row_never_overruns_its_buffer),
        cmocka_unit_test(a_click_is_about_what_was_drawn_there_last),
        cmocka_unit_test(ascii_stands_in_for_every_glyph),
        cmocka_unit_test(ascii_stand_ins_mean_nothing_else),
    };
    setlocale(LC_CTYPE, "C.UTF-8");
    return cmocka_run_group_tests(tests, NULL, NULL);
}
