/* Tests that every key has an effect on each of its pages and appears in the help, and that invalid
 * key scripts are rejected. */
#include "core/base/macros.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/subject_trace.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/pages/page_glossary.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/pages.h"
#include "tui/script.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

#include "unit/tui_fixture.h"

static struct cells before;

/* How to open each page in a state in which all its keys have an effect.  For the output of
 * programs see tests/cli/dashboard/programs.txt. */
static const struct page_setup {
    const struct page *page;
    const char *type;
    int press[5];
} page_setups[] = {
    { &main_page, "", { CODE_WHEEL_UP } },
    { &space_time_page, "t", { CODE_END, CODE_UP, CODE_UP, CODE_PAGE_UP } },
    { &explanation_page, "y", { CODE_LEFT, CODE_PAGE_DOWN } },
    { &menu_page, "L", { CODE_DOWN, CODE_DOWN } },
    { &partition_page, "p", {} },
    { &prompt_page, ":heal A B\n:theme dark\n:ki ki", { CODE_UP, CODE_LEFT } },
    { &help_page, "?", { CODE_DOWN } },
    { &glossary_page, ":help\n", { CODE_PAGE_DOWN } },
    { &events_page,
      ":note 1\n:note 2\n:note 3\n:note 4\n:note 5\n:note 6\n:note 7\ne",
      { CODE_UP } },
    { &search_page, "L/a le", { CODE_LEFT, CODE_DOWN } },
};
enum { PAGE_SETUPS = COUNT_OF(page_setups) };

/* Collects the keys of a page, except those that quit or write a file. */
static int codes_of(const struct page *page, int out[4 * KEY_CODES_MAX]) {
    const struct key_binding *keys[KEYS_MAX];
    int count = 0;
    for (int i = keymap_list_keys(&dashboard_pages, page, keys); i-- > 0;) {
        key_handler *function = keys[i]->press;
        if (function == key_quit || (keys[i]->flags & KEY_WRITES_FILE))
            continue;
        if (page == &main_page && text_equal(keys[i]->label, "q"))
            continue;
        if (keys[i]->label[0] != '^')
            count += key_get_codes(keys[i], out + count);
    }
    return count;
}

TEST(esc_leaves_every_page_and_f10_quits_there) {
    for (const struct page_setup *page_setup = page_setups; page_setup < page_setups + PAGE_SETUPS;
         page_setup++) {
        open_with_leader("");
        type(page_setup->type);
        assert_ptr_equal(page_on_top(&d), page_setup->page);
        assert_true(keymap_find(&d, CODE_F10)->press == key_quit);
        for (int code = ' '; page_setup->page->kind == PAGE_INPUT && code <= '~'; code++)
            assert_null(keymap_find(&d, code)); /* the key is text input on this page */
        press(CODE_ESC);
        assert_true(page_on_top(&d) != page_setup->page || page_setup->page == &main_page);
    }
}

TEST(arrows_select_by_position_and_stay_in_the_present) {
    static const struct {
        int code;
        uint8_t selected;
    } steps[] = {
        { CODE_RIGHT, 1 }, { CODE_DOWN, 2 },  { CODE_LEFT, 3 }, { CODE_LEFT, 3 },
        { CODE_UP, 4 },    { CODE_RIGHT, 1 }, { CODE_UP, 0 },   { CODE_LEFT, 4 },
    };
    open_with_leader("");
    for (size_t i = 0; i < COUNT_OF(steps); i++) {
        press(steps[i].code);
        assert_int_equal(d.selected_node, steps[i].selected);
        assert_false(d.playhead->is_past);
    }
}

TEST(the_key_of_a_page_is_not_taken_by_another) {
    open_ring("");
    for (const struct page *const *page = dashboard_pages.pages; *page != NULL; page++) {
        int codes[KEY_CODES_MAX];
        if ((*page)->key.help == NULL || key_get_codes(&(*page)->key, codes) == 0)
            continue;
        const struct key_binding *key = keymap_find(&d, codes[0]);
        const bool has_conflicting_help =
            key->help != NULL && key->availability == (*page)->key.availability;
        if (key != &(*page)->key && (key->press != key_toggle_page || has_conflicting_help))
            fail_msg("%s: %s is taken", (*page)->title, key->label);
    }
}

/* A misspelt name would be a key that does nothing. */
TEST(every_name_in_a_table_is_a_key) {
    for (const struct page *const *page = dashboard_pages.pages; *page != NULL; page++) {
        const struct key_binding *keys[KEYS_MAX];
        for (int i = keymap_list_keys(&dashboard_pages, *page, keys); i-- > 0;) {
            char names[200];
            int codes[KEY_CODES_MAX];
            snprintf(names, sizeof names, "%s %s", keys[i]->label,
                     keys[i]->aliases ? keys[i]->aliases : "");
            for (char *name = strtok(names, " "); name != NULL; name = strtok(NULL, " ")) {
                if (key_get_codes(&(struct key_binding){ .label = name }, codes) == 0 &&
                    !text_equal(name, "arrows"))
                    fail_msg("%s: %s is not a key", (*page)->title, name);
            }
        }
    }
}

TEST(with_readonly_no_key_acts_on_the_ring) {
    open_with_leader("");
    d.is_readonly = true;
    const int recorded = d.command_log->count; /* the first leader */
    for (const struct page_setup *page_setup = page_setups; page_setup < page_setups + PAGE_SETUPS;
         page_setup++) {
        int codes[4 * KEY_CODES_MAX];
        for (int i = codes_of(page_setup->page, codes); i-- > 0;) {
            page_close_overlays(&d);
            page_open(&d, &main_page);
            if (d.playhead->is_past)
                press('n');
            type(page_setup->type);
            press(codes[i]);
            press(CODE_ENTER);
            assert_int_equal(d.command_log->count, recorded);
            assert_int_equal(d.speed_permille, 1000);
            assert_false(d.is_paused);
        }
    }
}

TEST(every_key_changes_the_screen_on_each_of_its_pages) {
    for (const struct page_setup *page_setup = page_setups; page_setup < page_setups + PAGE_SETUPS;
         page_setup++) {
        const bool must_scroll =
            page_setup->page == &explanation_page || page_setup->page == &help_page;
        const int rows = must_scroll ? 12 : 30;
        int codes[4 * KEY_CODES_MAX];
        for (int i = codes_of(page_setup->page, codes); i-- > 0;) {
            if (codes[i] == '1')
                continue; /* already selected */
            open_with_leader("");
            advance(US_PER_S);
            type(page_setup->type);
            for (const int *code = page_setup->press; *code != 0; code++) {
                draw_at(rows, 100);
                press(*code);
            }
            draw_at(rows, 100);
            before = *d.cells;
            press(codes[i]);
            draw_at(rows, 100);
            if (!d.should_exit && memcmp(&before.cell, &d.cells->cell, sizeof before.cell) == 0)
                fail_msg("%s: %s does nothing", page_setup->page->title,
                         key_code_name(codes[i]).data);
        }
    }
}

/* Appends the labels of the keys in a row, each with a bar behind it.  Returns their number. */
static int append_keys(int row, int from_col, int end_col, struct text *out) {
    int count = 0;
    const struct cell *cell = d.cells->cell[row];
    for (int col = from_col; col < end_col; col++) {
        if (cell[col].style != STYLE_KEY)
            continue;
        for (; col < end_col && cell[col].style == STYLE_KEY; col++)
            cell_append_text(&cell[col], out);
        text_append(out, "|");
        count++;
    }
    return count;
}

TEST(the_footer_has_at_most_eight_keys_on_every_page_at_every_width) {
    FOR_EACH (keys, "", "K", "pp2s ", ",", "W") {
        for (const struct page_setup *setup = page_setups; setup < page_setups + PAGE_SETUPS;
             setup++) {
            open_with_leader("");
            type(keys);
            type(setup->type);
            for (int cols = 40; cols <= 240; cols += 40) {
                draw_at(24, cols);
                /* Two blanks separate the keys. */
                int count = 1;
                for (const char *at = strrchr(screen(), '\n'); (at = strstr(at + 1, "  ")) != NULL;)
                    count++;
                assert_uint_in_range(count, 1, 8);
            }
        }
    }
}

TEST(the_help_begins_with_the_keys_of_the_footer) {
    FOR_EACH (keys, "3kK", "3kpp", "3k ") { /* no key is dimmed */
        for (int cols = 80; cols <= 200; cols += 120) {
            struct text footer = text_local(100), left = text_local(100), right = text_local(100);
            open_with_leader("");
            type(keys);
            type("2");
            draw_at(24, cols);
            append_keys(23, 0, cols, &footer);

            press('?');
            EXPECT_ON_SCREEN("help (:help has more)[...]Essential keys[...]More keys");
            const int border = (cols - 80) / 2;
            assert_int_equal(d.cells->cell[1][border + 2].rune, 'E');
            for (int row = 2; append_keys(row, border + 1, cols / 2, &left) > 0; row++)
                append_keys(row, cols / 2, border + 79, &right);
            text_append(&left, right.data);
            EXPECT_TEXT(left.data, footer.data);
        }
    }
}

TEST(the_help_of_every_page_has_each_key_in_full_at_80_columns) {
    for (const struct page_setup *page_setup = page_setups; page_setup < page_setups + PAGE_SETUPS;
         page_setup++) {
        if (page_setup->page == &help_page || page_setup->page->kind == PAGE_INPUT)
            continue;
        open_with_leader("");
        type(page_setup->type);
        press(CODE_F1);
        /* The keys of the main page need no scrolling on the usual terminal. */
        draw_at(page_setup->page == &main_page ? 24 : 30, 80);
        assert_ptr_equal(page_on_top(&d), &help_page);

        const struct key_binding *keys[KEYS_MAX];
        for (int i = keymap_list_keys(d.page_set, page_setup->page, keys); i-- > 0;) {
            if (keymap_is_in_help(&d, page_setup->page, keys[i]) && !shows(keys[i]->help))
                fail_msg("%s: the help of %s is not whole", page_setup->page->title,
                         keys[i]->label);
        }
    }
}

static void is_in_glossary(const char *text) {
    glossary_open(&d, text);
    if (shows("nothing here contains"))
        fail_msg("%s is not found", text);
    page_close_overlays(&d);
}

TEST(the_glossary_finds_every_command_and_statement) {
    open_ring("");
    struct prompt_command word;
    for (int i = 0; prompt_command_at(&d, i, &word) && word.help != NULL; i++)
        is_in_glossary(word.help);
    for (int i = 0; subjects_command_at(i) != NULL; i++)
        is_in_glossary(subjects_command_at(i)->syntax);
    for (int i = 0; subjects_condition_at(i) != NULL; i++)
        is_in_glossary(subjects_condition_at(i)->syntax);
}

TEST(one_cut_link_does_not_change_the_partition_that_p_offers) {
    open_with_leader("");
    type(":cut A B\np");
    EXPECT_ON_SCREEN("partition A B | C D E?");
}

/* A semicolon is a newline. */
static void check_script(const char *line, struct text *out) {
    struct statement_error error;
    char *text = text_temp("%s", line);
    for (char *end; (end = strchr(text, ';')) != NULL;)
        *end = '\n';
    const uint32_t number = script_parse(text, strlen(text), false, &error);
    if (number > 0)
        text_appendf(out, "%u:%u: %s", number, error.column, error.message);
}

TEST(an_error_in_a_script_is_reported_with_its_location) {
    SCRIPT(check_script, "key k;  wiat \"x\" => 2:3: [...]did you mean `wait`?[...]\n"
                         "key                => 1:4: [...]expected one of Enter, Esc[...]\n"
                         "key k Entr         => 1:7: [...]did you mean `Enter`?[...]\n"
                         "key xyzzy          => 1:5: [...]not `xyzzy`[...]\n"
                         "wait x             => 1:6: [...]expected text in \"...\"[...]\n"
                         "wait \"x           => 1:6: [...]no closing \"[...]\n"
                         "wait \"\"          => 1:6: [...]the text is empty[...]\n"
                         "wait \"x\" 5       => 1:10: [...]`5` needs a unit[...]\n"
                         "wait \"x\" 5s 6s   => 1:13: [...]expected the end of the line[...]\n"
                         "sleep 0s           => 1:7: [...]a duration above 0[...]\n"
                         "resize 0x5         => 1:8: [...]expected COLUMNSxROWS[...]\n"
                         "resize 80x24x      => 1:8: [...]expected COLUMNSxROWS[...]\n"
                         "click 3            => 1:8: [...]expected a column of the screen[...]\n"
                         "click 111 3        => 1:7: [...]expected a row of the screen[...]\n"
                         "type \"ä\"         => 1:6: [...]only ASCII[...]\n"
                         "quit now           => 1:6: [...]expected the end of the line[...]\n");
    assert_int_equal(script_parse("key \0k", 6, false, &(struct statement_error){}), 1);
}
