/* Goal: every key of the table does something on each of its pages, and is in the help.  Method:
 * each is pressed there, on a simulated ring; the screen must answer. */
#include "tui_rig.h"

#include "tui/pages/pages.h"
#include "tui/words.h"
#include "tui/press.h"

enum { HELP_BYTES = 1 << 17 };

static struct cells before;

/* ---- the table ------------------------------------------------------------------------------ */

static bool calls(enum page page, int code, key_function *function) {
    const struct key_row *row = key_find(page, code);
    return row != NULL && row->function == function;
}

static void every_page_can_be_left_and_quit(void **state) {
    for (enum page page = 0; page < PAGE_COUNT; page++) {
        assert_true(calls(page, CODE_ESC, key_leave));
        assert_true(calls(page, CODE_F10, key_quit));
        assert_true(calls(page, 'q', key_quit) != ((IN_LINES >> page & 1) != 0));
        assert_true(calls(page, CONTROL('L'), key_redraw));
        assert_true(calls(page, CONTROL('Z'), key_suspend));
        assert_true(calls(page, CODE_MOUSE, key_click));
        assert_null(key_find(page, CODE_OTHER));
    }
}

static void a_line_takes_every_printable_character_as_text(void **state) {
    for (int code = ' '; code <= '~'; code++) {
        assert_null(key_find(PAGE_PROMPT, code));
        assert_null(key_find(PAGE_FILTER, code));
        assert_null(key_find(PAGE_SEARCH, code));
    }
}

/* A click on a word of the label presses the code in the same place. */
static void every_word_of_a_label_in_the_footer_is_a_key(void **state) {
    for (const struct key_row *row = key_rows; row->function != NULL; row++) {
        int codes = 0, words = 1;
        while (row->codes[codes] != CODE_NONE) codes++;
        for (const char *at = row->label; *at != '\0'; at++) words += *at == ' ';
        assert_true(row->word[0] == '\0' || words <= codes);
    }
}

/* ---- pressed --------------------------------------------------------------------------------- */

/* What opens each page, and brings it where every key can do something.  PAGE_OUTPUT is only of
 * programs: tests/transcripts/keys/programs.txt. */
static const struct {
    const char *type;
    int press[5];
} ways[PAGE_COUNT] = {
    [PAGE_MAIN] = { "", { CODE_WHEEL_UP } },
    [PAGE_SPACE_TIME] = { "t", { CODE_END, CODE_UP, CODE_UP, CODE_PAGE_UP } },
    [PAGE_BELIEFS] = { "b", { CODE_RIGHT } },
    [PAGE_WHY] = { "y", { CODE_LEFT, CODE_PAGE_DOWN } },
    [PAGE_MENU] = { "L", { CODE_DOWN, CODE_DOWN } },
    [PAGE_PARTITION] = { "p", { 0 } },
    [PAGE_CUT] = { "2ca", { 0 } },
    [PAGE_PROMPT] = { ":heal A B\n:heal A C\n:ki ki", { CODE_UP, CODE_LEFT } },
    [PAGE_FILTER] = { "e/lea ds", { CODE_LEFT } },
    [PAGE_CONFIRM] = { ":kill all\n", { 0 } },
    [PAGE_HELP] = { "?", { CODE_RIGHT, CODE_PAGE_DOWN } },
    [PAGE_EVENTS] = { ":note 1\n:note 2\n:note 3\n:note 4\n:note 5\n:note 6\n:note 7\ne",
                      { CODE_UP } },
    [PAGE_SEARCH] = { "L/a le", { CODE_LEFT, CODE_DOWN } },
};

static void go_to_page(enum page page) {
    draw_at(30, 100);
    type(ways[page].type);
    for (const int *code = ways[page].press; *code != 0; code++) {
        draw_at(30, 100);
        press(*code);
    }
    assert_int_equal(page_on_top(&d), page);
    draw_at(30, 100);
    before = d.cells;
}

/* Node A, which is chosen already. */
static bool chooses_again(enum page page, int code) {
    return code == '1' || (page == PAGE_CUT && code == 'a');
}

/* On a terminal, under the mouse, in a folder. */
static bool is_seen_elsewhere(key_function *function) {
    return function == key_redraw || function == key_suspend || function == key_click ||
           function == key_save || function == key_picture;
}

static bool is_answered(int code) {
    press(code);
    if (d.over) return true;
    draw_at(30, 100);
    return memcmp(&before.cell, &d.cells.cell, sizeof before.cell) != 0;
}

static void with_readonly_no_key_acts_on_the_ring(void **state) {
    open_led_ring("");
    d.readonly = true;
    const int recorded = d.recorder->count; /* who leads */
    for (enum page page = 0; page < PAGE_COUNT; page++) {
        if (page == PAGE_OUTPUT) continue;
        for (const struct key_row *row = key_rows; row->function != NULL; row++) {
            if (row->function == key_quit || is_seen_elsewhere(row->function)) continue;
            for (const int *code = row->codes; *code != CODE_NONE; code++) {
                page_home(&d);
                d.page = PAGE_MAIN;
                if (d.playhead.past) press('n');
                type(ways[page].type);
                press(*code);
                press(CODE_ENTER);
                assert_int_equal(d.recorder->count, recorded);
                assert_int_equal(d.speed_permille, 1000);
                assert_false(d.paused);
            }
        }
    }
    close_ring();
}

static void every_key_is_answered_on_each_of_its_pages(void **state) {
    int pressed = 0;
    for (enum page page = 0; page < PAGE_COUNT; page++) {
        if (page == PAGE_OUTPUT) continue;
        for (const struct key_row *row = key_rows; row->function != NULL; row++) {
            if (is_seen_elsewhere(row->function)) continue;
            for (const int *code = row->codes; *code != CODE_NONE; code++) {
                if (key_find(page, *code) != row || chooses_again(page, *code)) continue;
                open_led_ring("");
                pass(US_PER_S);
                go_to_page(page);
                pressed++;
                if (!is_answered(*code))
                    fail_msg("%s: nothing is seen of it on page %d", code_name(*code), page);
                close_ring();
            }
        }
    }
    assert_true(pressed > 300);
}

/* ---- the help -------------------------------------------------------------------------------- */

/* All of it, section by section; a line a row. */
static const char *whole_help(int cols) {
    static char text[HELP_BYTES];
    int length = 0;
    press('?');
    do {
        draw_at(CELLS_ROWS_MAX, cols);
        for (int last = -1; d.scroll != last; draw_at(CELLS_ROWS_MAX, cols)) {
            last = d.scroll;
            for (int row = 0; row < d.rows; row++) {
                length += cells_row_text(&d.cells, row, text + length, HELP_BYTES - length);
                text[length++] = '\n';
            }
            press(CODE_PAGE_DOWN);
        }
        press(CODE_RIGHT);
    } while (d.help_section != 0);
    return text;
}

/* Its beginning, which no line breaks. */
static void is_in(const char *help, const char *text) {
    char beginning[24];
    snprintf(beginning, sizeof beginning, "%s", text);
    if (strstr(help, beginning) == NULL) fail_msg("%s: not in the help", text);
}

static void every_key_word_and_statement_is_in_the_help(void **state) {
    open_ring("");
    const char *help = whole_help(100);
    for (int i = 0; key_rows[i].function != NULL; i++) is_in(help, key_rows[i].help);
    for (int i = 0; i < own_word_count; i++) is_in(help, own_words[i].help);
    for (int i = 0; i < COMMAND_COUNT; i++) is_in(help, command_info[i].syntax);
    const char *words, *syntax, *text;
    for (int i = 0; condition_help(i, &words, &syntax, &text); i++) is_in(help, syntax);
    press(CODE_ESC);
    is_in(whole_help(40), "a write is refused"); /* its end, in twice as many lines */
    close_ring();
}

/* What matters most is seen at once, without scrolling. */
static void the_first_screen_of_the_help_fits_80x24(void **state) {
    open_led_ring("");
    press('?');
    draw_at(24, 80);
    assert_true(shows("kill the leader: the others elect another"));
    assert_true(shows("section by section"));
    assert_int_equal(d.scroll_most, 0);
    draw_at(10, 40);
    assert_true(shows("K        kill the leader "));
    assert_true(shows("why did this happen? "));
    close_ring();
}

/* What the footer calls it, and what a search that finds nothing suggests. */
static void a_key_is_found_by_its_word(void **state) {
    open_ring("");
    press('?');
    for (const struct key_row *row = key_rows; row->function != NULL; row++) {
        if (row->help[0] == '\0' || row->word[0] == '\0') continue;
        type("/");
        type(row->word);
        if (shows("nothing here contains")) fail_msg("%s is not found", row->word);
        press(CODE_ESC);
    }
    close_ring();
}

/* One cut link parts nobody: `p` offers what it does in a whole ring. */
static void who_is_reached_through_others_is_on_their_side(void **state) {
    open_led_ring("");
    type(":cut A B\np");
    assert_int_equal(d.group[0], d.group[1]);
    assert_int_not_equal(d.group[0], d.group[2]);
    close_ring();
}

static void the_cursor_stays_on_its_moment_however_long_the_story_gets(void **state) {
    open_led_ring("");
    type("3");
    for (int i = 0; i < STORY_STEPS_MAX; i++) type("kr");
    beat_pick(&d, STORY_STEPS_MAX / 2);
    const uint64_t first = d.beats.story.step[d.beats.at].first;
    type("krkr");
    draw_at(30, 100);
    assert_true(d.beats.picked);
    assert_int_equal(d.beats.at, STORY_STEPS_MAX / 2 - 4);
    assert_int_equal(d.beats.story.step[d.beats.at].first, first);
    close_ring();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(who_is_reached_through_others_is_on_their_side),
        cmocka_unit_test(the_cursor_stays_on_its_moment_however_long_the_story_gets),
        cmocka_unit_test(every_page_can_be_left_and_quit),
        cmocka_unit_test(a_line_takes_every_printable_character_as_text),
        cmocka_unit_test(every_word_of_a_label_in_the_footer_is_a_key),
        cmocka_unit_test(with_readonly_no_key_acts_on_the_ring),
        cmocka_unit_test(every_key_is_answered_on_each_of_its_pages),
        cmocka_unit_test(the_first_screen_of_the_help_fits_80x24),
        cmocka_unit_test(a_key_is_found_by_its_word),
        cmocka_unit_test(every_key_word_and_statement_is_in_the_help),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
