/* Goal: every key of the table does something on each of its pages, and is in the help.  Method:
 * each is pressed there, on a simulated ring; the screen must answer. */
#include "tui_rig.h"

#include "tui/pages/pages.h"

static struct cells before;

/* What opens each page, and brings it to where every key can do something.  Only programs have
 * output: tests/transcripts/keys/programs.txt. */
static const struct way {
    const struct page *page;
    const char *type;
    int press[5];
} ways[] = {
    { &main_page, "", { CODE_WHEEL_UP } },
    { &space_time_page, "t", { CODE_END, CODE_UP, CODE_UP, CODE_PAGE_UP } },
    { &beliefs_page, "b", { CODE_RIGHT } },
    { &why_page, "y", { CODE_LEFT, CODE_PAGE_DOWN } },
    { &menu_page, "L", { CODE_DOWN, CODE_DOWN } },
    { &partition_page, "p", { 0 } },
    { &cut_page, "2ca", { 0 } },
    { &prompt_page, ":heal A B\n:theme dark\n:ki ki", { CODE_UP, CODE_LEFT } },
    { &help_page, "?", { CODE_RIGHT, CODE_PAGE_DOWN } },
    { &events_page,
      ":note 1\n:note 2\n:note 3\n:note 4\n:note 5\n:note 6\n:note 7\ne",
      { CODE_UP } },
    { &search_page, "L/a le", { CODE_LEFT, CODE_DOWN } },
};
enum { WAYS = sizeof ways / sizeof ways[0] };

/* The codes of a page, but not those whose effect is outside of the screen. */
static int codes_of(const struct page *page, int out[4 * KEY_CODES_MAX]) {
    const struct key *keys[KEYS_MAX];
    int count = 0;
    for (int i = keys_of(NULL, page, keys); i-- > 0;) {
        key_function *function = keys[i]->press;
        if (function == key_quit || function == key_save || function == key_picture) continue;
        if (keys[i]->label[0] != '^') count += key_codes(keys[i], out + count);
    }
    return count;
}

static void esc_leaves_every_page_and_f10_quits_there(void **state) {
    for (const struct way *way = ways; way < ways + WAYS; way++) {
        open_led_ring("");
        type(way->type);
        assert_ptr_equal(page_on_top(&d), way->page);
        assert_true(key_find(&d, CODE_F10)->press == key_quit);
        for (int code = ' '; way->page->kind == PAGE_INPUT && code <= '~'; code++)
            assert_null(key_find(&d, code)); /* it is text there */
        press(CODE_ESC);
        assert_true(page_on_top(&d) != way->page || way->page == &main_page);
        close_ring();
    }
}

static void the_key_of_a_page_is_not_taken_by_another(void **state) {
    open_ring("");
    for (const struct page *const *page = pages; *page != NULL; page++) {
        int codes[KEY_CODES_MAX];
        if ((*page)->key.help == NULL || key_codes(&(*page)->key, codes) == 0) continue;
        const struct key *key = key_find(&d, codes[0]);
        if (key != &(*page)->key && (key->press != key_page || key->help != NULL))
            fail_msg("%s: %s is taken", (*page)->title, key->label);
    }
    close_ring();
}

/* A misspelt name would be a key that does nothing. */
static void every_name_in_a_table_is_a_key(void **state) {
    for (const struct page *const *page = pages; *page != NULL; page++) {
        const struct key *keys[KEYS_MAX];
        for (int i = keys_of(NULL, *page, keys); i-- > 0;) {
            char names[200];
            int codes[KEY_CODES_MAX];
            snprintf(names, sizeof names, "%s %s", keys[i]->label,
                     keys[i]->also ? keys[i]->also : "");
            for (char *name = strtok(names, " "); name != NULL; name = strtok(NULL, " ")) {
                if (key_codes(&(struct key){ .label = name }, codes) == 0 &&
                    !strstr("click arrows", name))
                    fail_msg("%s: %s is no key", (*page)->title, name);
            }
        }
    }
}

static void with_readonly_no_key_acts_on_the_ring(void **state) {
    open_led_ring("");
    d.readonly = true;
    const int recorded = d.recorder->count; /* who leads */
    for (const struct way *way = ways; way < ways + WAYS; way++) {
        int codes[4 * KEY_CODES_MAX];
        for (int i = codes_of(way->page, codes); i-- > 0;) {
            page_home(&d);
            d.page = &main_page;
            if (d.playhead.past) press('n');
            type(way->type);
            if (codes[i] != 'S' && codes[i] != 'w') press(codes[i]);
            press(CODE_ENTER);
            assert_int_equal(d.recorder->count, recorded);
            assert_int_equal(d.speed_permille, 1000);
            assert_false(d.paused);
        }
    }
    close_ring();
}

static void every_key_changes_the_screen_on_each_of_its_pages(void **state) {
    for (const struct way *way = ways; way < ways + WAYS; way++) {
        const int rows = way->page == &why_page ? 16 : 30; /* so that it has to scroll */
        int codes[4 * KEY_CODES_MAX];
        for (int i = codes_of(way->page, codes); i-- > 0;) {
            if (codes[i] == '1' || (way->page == &cut_page && codes[i] == 'a'))
                continue; /* is so */
            open_led_ring("");
            pass(US_PER_S);
            type(way->type);
            for (const int *code = way->press; *code != 0; code++) {
                draw_at(rows, 100);
                press(*code);
            }
            draw_at(rows, 100);
            before = d.cells;
            press(codes[i]);
            draw_at(rows, 100);
            if (!d.over && memcmp(&before.cell, &d.cells.cell, sizeof before.cell) == 0)
                fail_msg("%s: %s does nothing", way->page->title, code_name(codes[i]));
            close_ring();
        }
    }
}

static void the_first_screen_of_the_help_fits_80x24(void **state) {
    open_led_ring("");
    press('?');
    draw_at(24, 80);
    assert_true(shows("kill the leader: the others elect another"));
    assert_true(shows("section by section"));
    draw_at(10, 40);
    assert_true(shows("K        kill the leader "));
    assert_true(shows("why did this happen? "));
    close_ring();
}

static void is_in_help(const char *text) {
    help_open(&d, text);
    if (shows("nothing here contains")) fail_msg("%s is not found", text);
    page_home(&d);
}

static void the_help_finds_every_key_word_and_statement(void **state) {
    const char *word, *syntax, *text;
    open_ring("");
    for (const struct page *const *page = pages; *page != NULL; page++) {
        const struct key *keys[KEYS_MAX];
        for (int i = keys_of(&d, *page, keys); i-- > 0;) {
            if (keys[i]->help != NULL) is_in_help(keys[i]->help);
            if (keys[i]->help != NULL && keys[i]->word != NULL) is_in_help(keys[i]->word);
        }
    }
    for (int i = 0; prompt_words[i].help != NULL; i++) is_in_help(prompt_words[i].help);
    for (int i = 0; i < COMMAND_COUNT; i++) is_in_help(command_info[i].syntax);
    for (int i = 0; condition_help(i, &word, &syntax, &text); i++) is_in_help(syntax);
    close_ring();
}

/* One cut link parts nobody: `p` offers what it does in a whole ring. */
static void who_is_reached_through_others_is_on_their_side(void **state) {
    open_led_ring("");
    type(":cut A B\np");
    assert_int_equal(links_group[0], links_group[1]);
    assert_int_not_equal(links_group[0], links_group[2]);
    close_ring();
}

static void the_cursor_stays_on_its_moment_however_long_the_story_gets(void **state) {
    open_led_ring("");
    type("3");
    for (int i = 0; i < STORY_STEPS_MAX; i++) type("kr");
    story_pick(&d, STORY_STEPS_MAX / 2);
    const uint64_t first = story_cursor.story.step[story_cursor.at].first;
    type("krkr");
    draw_at(30, 100);
    assert_true(story_cursor.picked);
    assert_int_equal(story_cursor.at, STORY_STEPS_MAX / 2 - 4);
    assert_int_equal(story_cursor.story.step[story_cursor.at].first, first);
    close_ring();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(who_is_reached_through_others_is_on_their_side),
        cmocka_unit_test(the_cursor_stays_on_its_moment_however_long_the_story_gets),
        cmocka_unit_test(esc_leaves_every_page_and_f10_quits_there),
        cmocka_unit_test(the_key_of_a_page_is_not_taken_by_another),
        cmocka_unit_test(every_name_in_a_table_is_a_key),
        cmocka_unit_test(with_readonly_no_key_acts_on_the_ring),
        cmocka_unit_test(every_key_changes_the_screen_on_each_of_its_pages),
        cmocka_unit_test(the_first_screen_of_the_help_fits_80x24),
        cmocka_unit_test(the_help_finds_every_key_word_and_statement),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
