/* Tests the cell grid, the drawing of text, numbers, bars and strips, recordings, screenshots and
 * colours. */
#include <locale.h>
#include <math.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/compact.h"
#include "tui/draw/ansi.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/screenshot.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/draw/theme.h"
#include "tui/themes.h"

#include "unit/test.h"

static struct cells cells;
static const struct rect whole = { 0, 0, 5, 40 };

static void clear(void) {
    setlocale(LC_CTYPE, "C.UTF-8");
    cells_clear(&cells, whole.rows, whole.cols);
}

static int put(int row, int col, const char *text) {
    return cells_put_text(&cells, whole, row, col, STYLE_PLAIN, text);
}

/* Returns the rows, each ending in a newline, without trailing empty rows. */
static const char *screen(void) {
    static char bytes[1000];
    struct text out = text_init(bytes, sizeof bytes);
    for (int row = 0; row < cells.rows; row++) {
        char line[CELLS_ROW_BYTES];
        (void)cells_row_text(&cells, row, line, sizeof line);
        text_append(&out, line);
        text_append(&out, "\n");
    }
    while (out.length > 0 && bytes[out.length - 1] == '\n')
        bytes[--out.length] = '\0';
    return bytes;
}

/* ---- cells ---- */

TEST(a_grid_is_never_empty_and_never_too_large) {
    cells_clear(&cells, 0, 100000);
    assert_true(cells.rows == 1 && cells.cols == CELLS_COLS_MAX);
    EXPECT_TEXT(screen(), "");
}

TEST(text_is_clipped_on_every_side) {
    const struct rect clip = { 1, 5, 2, 4 };
    clear();
    assert_int_equal(cells_put_text(&cells, clip, 0, -2, STYLE_LEADER, "ab★é✂fgh"), 8);
    (void)cells_put_text(&cells, clip, 2, 0, STYLE_PLAIN, "below");
    (void)cells_put_text(&cells, clip, -1, 0, STYLE_PLAIN, "above");
    EXPECT_TEXT(screen(), "\n     ★é✂f");
    assert_int_equal(cells.cell[1][5].style, STYLE_LEADER);
}

TEST(a_clip_that_reaches_beyond_the_grid_is_cut_to_it) {
    const struct rect outside = { -3, 2, 20, 20 };
    cells_clear(&cells, 2, 4);
    for (int row = 0; row < 20; row++) {
        (void)cells_put_text(&cells, outside, row, 0, STYLE_PLAIN, "xyz");
        cells_set_reverse(&cells, outside, row, 0, 9, true);
    }
    EXPECT_TEXT(screen(), "  xy\n  xy");
    assert_int_equal(cells_get_rune(&cells, outside, 3, 2), 0);
}

static void in_six_columns(const char *text, struct text *out) {
    clear();
    cells_put_text(&cells, (struct rect){ 0, 0, 1, 6 }, 0, 0, STYLE_PLAIN, text);
    put(0, 6, "|");
    text_append(out, screen());
}

TEST(characters_take_the_columns_that_a_terminal_gives_them_and_hidden_ones_are_shown) {
    SCRIPT(in_six_columns, "选举 => 选举  |\n"
                           "a选举人 => a选举 |\n"
                           "👑 e\u0301 => 👑 e\u0301  |\n"
                           "\u0301e => e     |\n"
                           "नेता है => नेता है |\n"
                           "قائد => قائد  |\n"
                           "\033[J => \\u001b|\n"
                           "\xe2\x80\xae => \\u202e|\n"
                           "\xe2\x98 => \\ufffd|\n");
}

TEST(overwriting_half_of_a_wide_character_erases_the_other_half) {
    clear();
    put(0, -1, "一二三四五");
    EXPECT_TEXT(screen(), " 二三四五");
    put(0, 2, "ab");
    EXPECT_TEXT(screen(), "  ab 四五");
    put(0, 6, "六");
    EXPECT_TEXT(screen(), "  ab  六");
}

TEST(wide_text_is_wrapped_and_cut_by_columns) {
    clear();
    draw_wrapped_text(&cells, (struct rect){ 0, 0, 2, 9 }, 0, STYLE_PLAIN, "一二三四五六七八");
    EXPECT_TEXT(screen(), " 一二三\n 四五六…");
}

TEST(a_row_never_overruns_its_buffer) {
    char small[8];
    clear();
    put(0, 0, "★★★★★");
    assert_int_equal(cells_row_text(&cells, 0, small, sizeof small), 6);
    EXPECT_TEXT(small, "★...");
    assert_int_equal(cells_row_text(&cells, 99, small, sizeof small), 0);
}

TEST(a_click_hits_what_was_drawn_there_last) {
    clear();
    cells_begin_clickable(&cells, CLICK_NODE, 3);
    put(1, 2, "abc");
    cells_end_clickable(&cells);
    put(1, 4, "over it");
    assert_true(cells_get_click(&cells, 1, 3).target == CLICK_NODE &&
                cells_get_click(&cells, 1, 3).number == 3);
    assert_int_equal(cells_get_click(&cells, 1, 4).target, CLICK_NOTHING);
    assert_int_equal(cells_get_click(&cells, 1, whole.cols).target, CLICK_NOTHING);
    assert_int_equal(cells_get_click(&cells, -1, 3).target, CLICK_NOTHING);
}

TEST(every_glyph_has_an_ascii_form_that_cannot_be_mistaken) {
    for (uint32_t rune = ' '; rune <= '~'; rune++)
        assert_int_equal(theme_ascii(rune), rune);
    EXPECT_TEXT(text_temp("%c%c%c%c%c", theme_ascii(U'★'), theme_ascii(U'─'), theme_ascii(U'…'),
                          theme_ascii(U'😀'), theme_ascii(0)),
                "*-~??");
    const char candidacy = theme_ascii(U'◇'), heartbeat = theme_ascii(U'◉');
    assert_true(candidacy != heartbeat);
    assert_true(!strchr("?!*%+^oX=", candidacy) && !strchr("?!*%+^oX=", heartbeat));
}

/* ---- numbers, bars and strips ---- */

static void duration(const char *line, struct text *out) {
    text_append(
        out, compact_duration(consume(&line, "never") ? TIME_NEVER : consume_number(&line)).data);
}

TEST(durations_clocks_and_terms_are_rounded_down_and_stay_short) {
    SCRIPT(duration, "-5          => 0 ms\n"
                     "85999       => 85 ms\n"
                     "237999      => 230 ms\n"
                     "999999      => 990 ms\n"
                     "1000000     => 1.0 s\n"
                     "9999999     => 9.9 s\n"
                     "10000000    => 10 s\n"
                     "99999999    => 99 s\n"
                     "100000000   => 1 min\n"
                     "720000000   => 12 min\n"
                     "86400000000 => 24 h\n"
                     "never       => 999 d\n");
    EXPECT_TEXT(compact_clock(12345678).data, "12.3 s");
    EXPECT_TEXT(compact_clock(83400000).data, "1:23.4");
    EXPECT_TEXT(compact_clock(INT64_C(3723400000)).data, "1:02:03.4");
    EXPECT_TEXT(compact_term(99999).data, "99999");
    EXPECT_TEXT(compact_term(100000).data, "100k");
    EXPECT_TEXT(compact_term(UINT32_MAX).data, "4294M");
}

static void bar(const char *line, struct text *out) {
    const int64_t part = consume_number(&line);
    assert_true(consume(&line, "of"));
    clear();
    draw_bar(&cells, whole, 0, 0, 4, STYLE_BAR, part, consume_number(&line));
    text_append(out, screen());
}

TEST(a_bar_shows_half_cells_and_is_empty_only_for_nothing) {
    SCRIPT(bar, "0 of 100    => ╌╌╌╌\n"
                "1 of 100000 => ╸╌╌╌\n"
                "50 of 100   => ━━╌╌\n"
                "63 of 100   => ━━╸╌\n"
                "100 of 100  => ━━━━\n"
                "900 of 100  => ━━━━\n"
                "5 of 0      => ╌╌╌╌\n"
                "-5 of 100   => ╌╌╌╌\n"
                "9223372036854775807 of 9223372036854775807 => ━━━━\n");
}

static void cut_to(const char *line, struct text *out) {
    const int cols = (int)consume_number(&line);
    clear();
    draw_text_truncated(&cells, whole, 0, 0, cols, STYLE_PLAIN, line);
    text_append(out, screen());
}

TEST(a_text_that_is_too_long_is_cut_after_a_word) {
    SCRIPT(cut_to, "20 fits exactly in here         => fits exactly in here\n"
                   "18 fits exactly in here         => fits exactly in …\n"
                   "24 B signs A (promised for 3 s) => B signs A (promised …\n"
                   "8 incomprehensible              => incompr…\n"
                   "1 ab                            => …\n");
}

static void strip_in(const char *cols, struct text *out) {
    struct strip strip = { .separator = " | " };
    strip_add(&strip, 9, STYLE_PLAIN, "first");
    strip_add(&strip, 1, STYLE_PLAIN, "k kill");
    strip_add(&strip, 5, STYLE_PLAIN, "third");
    strip.is_right_aligned = true;
    strip_add(&strip, 7, STYLE_PLAIN, "end");
    clear();
    strip_draw(&strip, &cells, (struct rect){ 0, 0, 1, (int)consume_number(&cols) });
    text_append(out, screen());
}

TEST(a_narrow_strip_drops_its_least_important_items_whole) {
    SCRIPT(strip_in, "40 =>  first | k kill | third             end\n"
                     "30 =>  first | k kill | third   end\n"
                     "25 =>  first | third       end\n"
                     "18 =>  first        end\n"
                     "8  =>  first\n"
                     "4  =>\n");
}

/* ---- recordings and screenshots ---- */

/* Returns the next frame that the cells add to a recording. */
static const char *next_frame(void) {
    static struct asciicast cast;
    static char bytes[1000];
    memset(bytes, 0, sizeof bytes);

    cast.file = fmemopen(bytes, sizeof bytes, "w");
    ansi_record_frame(&cast, &cells, THEME_MONO, 0);
    assert_int_equal(fclose(cast.file), 0);
    return bytes;
}

#define CSI "\\u001b["
#define FRAME(bytes) "[0.000000, \"o\", \"" bytes "\"]\n"

TEST(a_recording_gets_only_the_changes) {
    clear();
    cells_put_text(&cells, whole, 0, 0, STYLE_TITLE, "A");
    put(1, 0, "term 1 for 1.0 s");
    EXPECT_TEXT(next_frame(), "[...]" CSI "2;1Hterm 1 for 1.0 s" CSI "0;1m" CSI "1;1HA\"]\n");
    EXPECT_TEXT(next_frame(), "");

    put(1, 0, "term 2 for 0.1 s");
    EXPECT_TEXT(next_frame(), FRAME(CSI "0m" CSI "2;6H2" CSI "5C0.1"));

    put(2, 0, "选举|"); /* the terminal may disagree about the width, so the cursor is set again */
    EXPECT_TEXT(next_frame(), FRAME(CSI "0m" CSI "3;1H选举" CSI "3;5H|"));
}

static const char *svg_of(const char *top, const char *middle, const char *bottom) {
    static char svg[8000];
    clear();
    put(0, 0, top);
    put(1, 0, middle);
    put(2, 0, bottom);
    FILE *out = fmemopen(svg, sizeof svg, "w");
    screenshot_write(&cells, SCREENSHOT_SVG, THEME_DARK, out);
    assert_int_equal(fclose(out), 0);
    return svg;
}

TEST(in_a_screenshot_lines_are_paths_and_text_is_escaped) {
    const char *svg = svg_of("╭─ a ───╮", "│ <&> │", "╰───────╯");
    assert_true(strstr(svg, "─") == NULL && strstr(svg, "│") == NULL);
    EXPECT_TEXT(svg, "[...]&lt;&amp;&gt;[...]");
    EXPECT_TEXT(svg, "[...]M57 21.5h27[...]"); /* three cells in one stroke */
}

/* A browser collapses several blanks, but not no-break spaces. */
TEST(consecutive_blanks_are_preserved) {
    EXPECT_TEXT(svg_of("a  b c ── d", "", ""),
                "[...]<text x=\"12\" y=\"26\">a</text>[...]"
                "<text x=\"39\" y=\"26\" textLength=\"72\">b c \u00a0\u00a0\u00a0d</text>[...]");
}

TEST(a_vertical_line_overlaps_the_next_row_so_that_smoothing_leaves_no_gap) {
    const char *svg = svg_of("│┃█", "│┃█", "");
    assert_null(strstr(svg, "<text"));
    FOR_EACH (path, "d=\"M12 12", "d=\"M12 31", "stroke-width=\"3\" d=\"M21 12",
              "stroke-width=\"9\" d=\"M30 12")
        EXPECT_TEXT(svg, text_temp("[...]%sm4.5-.25v19.5\"[...]", path));
}

/* ---- colours ---- */

static double linear(unsigned byte) {
    const double v = byte / 255.0;
    return v <= 0.04045 ? v / 12.92 : pow((v + 0.055) / 1.055, 2.4);
}

static void linear_of(uint32_t rgb, double out[3]) {
    for (int i = 0; i < 3; i++)
        out[i] = linear(rgb >> (16 - 8 * i) & 0xff);
}

static double luminance(uint32_t rgb) {
    double l[3];
    linear_of(rgb, l);
    return 0.2126 * l[0] + 0.7152 * l[1] + 0.0722 * l[2];
}

/* WCAG 2.1, section 1.4.6: 1 to 21. */
static double contrast(uint32_t a, uint32_t b) {
    const double la = luminance(a), lb = luminance(b);
    return la > lb ? (la + 0.05) / (lb + 0.05) : (lb + 0.05) / (la + 0.05);
}

/* Machado, Oliveira and Fernandes, 2009, severity 1, in linear RGB. */
static const double vision_types[][3][3] = {
    { { 1, 0, 0 }, { 0, 1, 0 }, { 0, 0, 1 } },
    { { 0.152286, 1.052583, -0.204868 }, /* protanopia */
      { 0.114503, 0.786281, 0.099216 },
      { -0.003882, -0.048116, 1.051998 } },
    { { 0.367322, 0.860646, -0.227968 }, /* deuteranopia */
      { 0.280085, 0.672501, 0.047413 },
      { -0.011820, 0.042940, 0.968881 } },
    { { 1.255528, -0.076749, -0.178779 }, /* tritanopia */
      { -0.078411, 0.930809, 0.147602 },
      { 0.004733, 0.691367, 0.303900 } },
};
enum { VISION_TYPES = COUNT_OF(vision_types) };

static double lab_curve(double t) {
    return t > 0.008856 ? cbrt(t) : 7.787 * t + 16.0 / 116;
}

/* Converts to CIE L*a*b*, as seen with this type of colour vision. */
static void lab_of(uint32_t rgb, int vision, double out[3]) {
    double l[3], s[3];
    linear_of(rgb, l);
    for (int i = 0; i < 3; i++) {
        s[i] = vision_types[vision][i][0] * l[0] + vision_types[vision][i][1] * l[1] +
               vision_types[vision][i][2] * l[2];
        s[i] = s[i] < 0 ? 0 : s[i] > 1 ? 1 : s[i];
    }
    const double x = lab_curve((0.4124 * s[0] + 0.3576 * s[1] + 0.1805 * s[2]) / 0.95047);
    const double y = lab_curve(0.2126 * s[0] + 0.7152 * s[1] + 0.0722 * s[2]);
    const double z = lab_curve((0.0193 * s[0] + 0.1192 * s[1] + 0.9505 * s[2]) / 1.08883);
    out[0] = 116 * y - 16;
    out[1] = 500 * (x - y);
    out[2] = 200 * (y - z);
}

/* Returns the smallest CIE 1976 colour difference over all types of colour vision. */
static double distance(uint32_t a, uint32_t b) {
    double least = 1e9;
    for (int vision = 0; vision < VISION_TYPES; vision++) {
        double la[3], lb[3], sum = 0;
        lab_of(a, vision, la);
        lab_of(b, vision, lb);
        for (int i = 0; i < 3; i++)
            sum += (la[i] - lb[i]) * (la[i] - lb[i]);
        if (sqrt(sum) < least)
            least = sqrt(sum);
    }
    return least;
}

static uint32_t foreground(enum theme theme, enum style style) {
    return theme_foreground_rgb(theme, theme_attrs(theme, DEPTH_256, style));
}

static uint32_t background(enum theme theme, enum style style) {
    return theme_background_rgb(theme, theme_attrs(theme, DEPTH_256, style));
}

static const enum style roles[] = { STYLE_FOLLOWER, STYLE_PRE_CANDIDATE, STYLE_CANDIDATE,
                                    STYLE_LEADER, STYLE_BAD };
enum { ROLES = COUNT_OF(roles) };

/* 20 is far above the smallest visible difference (2.3; Mahy et al., 1994). */
TEST(the_colour_blind_themes_keep_the_roles_apart_for_every_colour_vision) {
    static const enum theme themes[] = { THEME_COLOUR_BLIND, THEME_COLOUR_BLIND_LIGHT };
    for (size_t t = 0; t < 2; t++) {
        for (int i = 0; i < ROLES; i++) {
            for (int j = 0; j < i; j++)
                assert_true(distance(foreground(themes[t], roles[i]),
                                     foreground(themes[t], roles[j])) > 20);
        }
    }
}

TEST(the_measure_of_distance_finds_colours_that_look_the_same) {
    assert_true(distance(0x000000, 0xffffff) > 99 && distance(0x808080, 0x808080) < 0.001);
    /* Gold and red on white look the same with deuteranopia, which is why the other themes
     * exist. */
    assert_true(
        distance(foreground(THEME_LIGHT, STYLE_LEADER), foreground(THEME_LIGHT, STYLE_BAD)) < 5);
}

TEST(in_the_contrast_theme_every_word_has_a_contrast_of_seven) {
    for (enum style style = 0; style < STYLE_COUNT; style++) {
        if (style == STYLE_BAR_EMPTY || style == STYLE_FRAME)
            continue; /* never used for text */
        assert_true(
            contrast(foreground(THEME_CONTRAST, style), background(THEME_CONTRAST, style)) >= 7);
    }
}

/* No colour can exceed 4.6 on both.  3 is the minimum of WCAG 2.1, section 1.4.11. */
TEST(the_default_theme_is_readable_on_black_and_on_white) {
    for (enum style style = 0; style < STYLE_COUNT; style++) {
        const struct theme_attrs look = theme_attrs(THEME_NEUTRAL, DEPTH_256, style);
        if (look.bg != THEME_DEFAULT) {
            assert_int_not_equal(look.fg, THEME_DEFAULT);
            assert_true(contrast(foreground(THEME_NEUTRAL, style),
                                 background(THEME_NEUTRAL, style)) >= 4.5);
        } else if (look.fg != THEME_DEFAULT) {
            assert_true(contrast(foreground(THEME_NEUTRAL, style), 0x000000) >= 3);
            assert_true(contrast(foreground(THEME_NEUTRAL, style), 0xffffff) >= 3);
        }
    }
}

TEST(down_is_red_and_differs_from_a_warning_in_every_coloured_theme) {
    for (enum theme theme = 0; theme < THEME_MONO; theme++) {
        double rgb[3];
        linear_of(foreground(theme, STYLE_DOWN), rgb);
        assert_true(rgb[0] > 4 * rgb[1] && rgb[0] > 4 * rgb[2]);
        assert_int_not_equal(foreground(theme, STYLE_DOWN), foreground(theme, STYLE_WARN));
    }
}

TEST(the_frame_of_the_leader_is_gold_and_visible_in_every_coloured_theme) {
    enum { YELLOW = 3 };
    for (enum theme theme = 0; theme < THEME_MONO; theme++) {
        double rgb[3];
        const uint32_t gold = foreground(theme, STYLE_LEADER_FRAME);
        linear_of(gold, rgb);
        assert_true(rgb[0] >= rgb[1] && 2 * rgb[1] > rgb[0] && 4 * rgb[2] < rgb[0]);
        assert_true(contrast(gold, background(theme, STYLE_LEADER_FRAME)) >= 3);
        assert_int_equal(theme_attrs(theme, DEPTH_8, STYLE_LEADER_FRAME).fg, YELLOW);
    }
}

TEST(roles_are_readable_in_every_theme_that_knows_its_background) {
    for (enum theme theme = THEME_NEUTRAL + 1; theme < THEME_COUNT; theme++) {
        for (int i = 0; i < ROLES; i++)
            assert_true(contrast(foreground(theme, roles[i]), background(theme, roles[i])) >= 4.3);
    }
}

TEST(every_style_uses_only_colours_that_the_terminal_has) {
    static const int most[] = { [DEPTH_MONO] = THEME_DEFAULT, [DEPTH_8] = 7, [DEPTH_256] = 255 };
    for (enum theme theme = 0; theme < THEME_COUNT; theme++) {
        for (enum colour_depth depth = 0; depth < DEPTH_COUNT; depth++) {
            const int highest = theme == THEME_MONO ? THEME_DEFAULT : most[depth];
            for (enum style style = 0; style < STYLE_COUNT; style++) {
                const struct theme_attrs look = theme_attrs(theme, depth, style);
                assert_uint_in_range(look.fg + 1, 0, highest + 1);
                assert_uint_in_range(look.bg + 1, 0, highest + 1);
            }
        }
    }
}

TEST(without_colours_the_leader_and_what_is_broken_stand_out) {
    assert_true(theme_attrs(THEME_MONO, DEPTH_256, STYLE_BAD).attributes & THEME_REVERSE);
    assert_true(theme_attrs(THEME_DARK, DEPTH_MONO, STYLE_LEADER).attributes & THEME_BOLD);
}
