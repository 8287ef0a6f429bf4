/* What the browser has besides the screen: buttons, and text for screen readers.  Both are
 * written into the JSON of each frame. */
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "runtime/io/writer.h"
#include "runtime/session/comparison.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"
#include "tui/model/progress.h"
#include "tui/pages/last_incident.h"
#include "tui/pages/lesson_pane.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/page_search.h"
#include "tui/pages/pages.h"
#include "tui/pages/screen.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/input.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"
#include "tui/widgets/touch.h"
#include "web/page.h"

/* ---- buttons, in place of the footer --------------------------------------------------------- */

/* The tables of keys say what a key does and when it is useful; this only places its button. */
enum { PLACES = 4 };

/* Of the rows for a page and a place, the first useful one is shown; else the last, in grey.
 * A page without rows here gets its first keys.  The last place is Esc, unless a row takes it. */
static const struct button {
    const struct page *page;
    int place, code;
    const char *word; /* NULL: the key's own */
} buttons[] = {
    { &main_page, 0, '.', NULL },
    { &main_page, 0, ' ', NULL },
    { &main_page, 0, 'K', NULL },
    { &main_page, 1, 'n', NULL },
    { &main_page, 1, 'h', NULL },
    { &main_page, 1, 'p', NULL },
    { &main_page, 2, 'r', NULL },
    { &main_page, 2, ',', NULL },
    { &main_page, 3, 'y', NULL },
    { &space_time_page, 0, CODE_UP, "up" },
    { &space_time_page, 1, CODE_DOWN, "down" },
    { &space_time_page, 2, 'y', NULL },
    { &why_page, 0, CODE_LEFT, "earlier" },
    { &why_page, 1, CODE_RIGHT, "later" },
    { &why_page, 2, CODE_TAB, "next node" },
    { &events_page, 0, CODE_UP, "up" },
    { &events_page, 1, CODE_DOWN, "down" },
    { &events_page, 2, '/', NULL },
    { &output_page, 0, CODE_UP, "up" },
    { &output_page, 1, CODE_DOWN, "down" },
    { &output_page, 2, CODE_TAB, "next node" },
    { &menu_page, 0, CODE_UP, "up" },
    { &menu_page, 1, CODE_DOWN, "down" },
    { &menu_page, 2, CODE_ENTER, NULL },
    { &help_page, 0, CODE_UP, "up" },
    { &help_page, 1, CODE_DOWN, "down" },
    { &partition_page, 0, ' ', NULL },
    { &partition_page, 1, CODE_ENTER, NULL },
    { &partition_page, 2, CODE_TAB, "next node" },
    { &prompt_page, 0, CODE_UP, NULL },
    { &prompt_page, 1, CODE_ENTER, NULL },
    { &prompt_page, 2, CODE_TAB, NULL },
    { &search_page, 1, CODE_ENTER, NULL },
};

struct shown_controls {
    int code;
    const char *word;
    bool useful;
};

/* Returns whether the key with this code deserves a button now.  On the main page, the keys that
 * step (.) and start the clock (space) replace the kill button only if the run is stuck without
 * them.  Every other key deserves one. */
static bool is_called_for(const struct dashboard *d, int code) {
    if (page_on_top(d) != &main_page)
        return true;
    if (code == '.')
        return d->lesson.holds && !d->playhead->past;
    if (code == ' ')
        return d->paused || d->playhead->past;
    return true;
}

/* Returns the button for a key code, labelled `word`, or with the key's own word if that is
 * NULL.  A key has a row in the keymap for each word that it may be called, and the useful one
 * counts. */
static struct shown_controls button_for(const struct dashboard *d, int code, const char *word) {
    /* Rows with the same label are the same key. */
    const struct key *keys[KEYS_MAX], *key = keymap_find(d, code);
    const int count = keymap_of_page(d->page_set, page_on_top(d), keys);
    bool useful = false;
    if (key == NULL)
        return (struct shown_controls){ code, "", false };

    for (int i = 0; i < count && !useful; i++) {
        if (strcmp(keys[i]->label, key->label) != 0 || keymap_if_useful(d, keys[i]) == CODE_NONE)
            continue;
        key = keys[i];
        useful = true;
    }

    if (word == NULL)
        word = key->word != NULL ? key->word : "";
    return (struct shown_controls){ code, word, useful && is_called_for(d, code) };
}

/* Chooses the button in each place for the page on top, by the rules at the table `buttons`. */
static void place_buttons(const struct dashboard *d, struct shown_controls shown[PLACES]) {
    const struct page *page = page_on_top(d);
    bool placed = false;
    for (int i = 0; i < PLACES; i++)
        shown[i] = (struct shown_controls){ CODE_NONE, "", false };

    for (size_t i = 0; i < COUNT_OF(buttons); i++) {
        struct shown_controls *place = &shown[buttons[i].place];
        if (buttons[i].page != page || place->useful)
            continue;
        *place = button_for(d, buttons[i].code, buttons[i].word);
        placed = true;
    }

    /* A page without rows in the table gets its first keys. */
    for (int i = 0; !placed && page->keys != NULL && i < PLACES - 1; i++) {
        int codes[KEY_CODES_MAX];
        if (page->keys[i].label == NULL || key_codes(&page->keys[i], codes) == 0)
            break;
        shown[i] = button_for(d, codes[0], NULL);
    }

    if (shown[PLACES - 1].code == CODE_NONE)
        shown[PLACES - 1] = button_for(d, CODE_ESC, NULL);
}

/* Returns the button of the useful key whose word begins what a lesson asks for, as r for
 * "revive A".  Its code is CODE_NONE if there is no such key. */
static struct shown_controls button_for_request(const struct dashboard *d, const char *request) {
    const struct key *keys[KEYS_MAX];
    const int count = keymap_of_page(d->page_set, page_on_top(d), keys);
    for (int i = 0; i < count; i++) {
        const int code = keymap_if_useful(d, keys[i]);
        if (code != CODE_NONE && keys[i]->word != NULL && text_starts(request, keys[i]->word))
            return (struct shown_controls){ code, keys[i]->word, true };
    }

    return (struct shown_controls){ CODE_NONE, "", false };
}

/* Gives the button for what a page asks of the reader its place, and returns that.  It takes the
 * place of the button with the same key or the same verb, or else the first.  If the page asks
 * for nothing but Enter, or for a command that has no key, that is the last button already. */
static int place_request(const struct dashboard *d, const struct player_page *page,
                         struct shown_controls shown[PLACES]) {
    static char word[ANSWER_BYTES];
    struct text name = text_in(word, sizeof word);
    lesson_pane_name_button(d, page, &name);

    /* Enter carries out any command that is asked for.  Who has a keyboard learns its key. */
    struct shown_controls asked = { CODE_ENTER, word, true };
    if (page->wants == PAGE_KEY)
        asked.code = code_by_name(page->text, strlen(page->text));
    else if (!touch_is_on())
        asked = button_for_request(d, page->text);
    if (asked.code == CODE_NONE || text_equal(asked.word, LESSON_CONTINUE))
        return PLACES - 1;

    int place = 0;
    for (int i = 0; i < PLACES - 1; i++) {
        const bool same_verb = shown[i].word[0] != '\0' && text_starts(asked.word, shown[i].word);
        if (shown[i].code == asked.code || same_verb)
            place = i;
    }

    shown[place] = asked;
    return place;
}

/* What a lesson has made of the buttons. */
struct lesson_buttons {
    int asked;    /* the place of the button that it waits for, or -1 */
    bool is_quiz; /* they are the answers to its question */
};

/* Changes the buttons while a lesson is shown: the last one continues it, another does what it
 * asks for, and a question has only a button for each answer. */
static struct lesson_buttons follow_lesson(const struct dashboard *d,
                                           struct shown_controls shown[PLACES]) {
    struct player_page page;
    if (d->on_top_count > 0 || !(dashboard_shows_lesson(d) || course_waits(d)))
        return (struct lesson_buttons){ .asked = -1 };

    shown[PLACES - 1] = (struct shown_controls){ CODE_ENTER, LESSON_CONTINUE, true };
    /* If the screen is not as the lesson expects, Enter has to lead back first. */
    if (!dashboard_scenario_step(d, &page) || lesson_is_off_track(d))
        return (struct lesson_buttons){ .asked = -1 };

    if (page.wants == PAGE_COMMAND || page.wants == PAGE_KEY)
        return (struct lesson_buttons){ .asked = place_request(d, &page, shown) };
    if (page.wants != PAGE_GUESS)
        return (struct lesson_buttons){ .asked = -1 };

    _Static_assert((int)CHOICES_MAX <= (int)PLACES, "a place for each");
    for (int i = 0; i < PLACES; i++) {
        if (i < page.choice_count)
            shown[i] = (struct shown_controls){ '1' + i, page.choice[i], true };
        else
            shown[i] = (struct shown_controls){ CODE_NONE, "", false };
    }

    return (struct lesson_buttons){ .asked = -1, .is_quiz = true };
}

/* Returns whether a key is in the list behind the "more" button.  That has the keys that are
 * useful now, except those without a description, those that need a keyboard or have another
 * control. */
static bool is_listed(const struct dashboard *d, const struct key *key) {
    if (key->word == NULL && key->help == NULL)
        return false;
    /* Digits select a node as a click does, and input_keys edit a line
     * of text. */
    if (text_starts(key->label, "1-9") || key == &input_keys[0] || key == &input_keys[1])
        return false;

    return keymap_if_useful(d, key) != CODE_NONE;
}

/* Returns whether a key belongs to the page on top itself, and that is not the main page.  A
 * page's own keys have rank 0. */
static bool is_own(const struct dashboard *d, const struct key *key) {
    return page_on_top(d) != &main_page && key->rank == 0;
}

void buttons_write(struct dashboard *d, struct writer *json) {
    struct shown_controls shown[PLACES];
    const struct key *keys[KEYS_MAX];
    const int count = keymap_of_page(d->page_set, page_on_top(d), keys);
    place_buttons(d, shown);
    const struct lesson_buttons lesson = follow_lesson(d, shown);
    writer_put(json, "asked", lesson.asked);
    writer_put(json, "quiz", lesson.is_quiz);
    writer_begin(json, "buttons", '[');

    for (int i = 0; i < PLACES; i++) {
        writer_begin(json, NULL, '[');
        writer_put(json, NULL, shown[i].code != CODE_NONE ? code_name(shown[i].code).data : "");
        writer_put(json, NULL, shown[i].word);
        writer_put(json, NULL, shown[i].useful);
        writer_end(json);
    }

    writer_end(json);
    const bool covered = d->on_top_count > 0;
    writer_put(json, "course", covered ? "" : "C");
    writer_put(json, "begun", progress_next_lesson() != 0);
    writer_begin(json, "more", '[');

    for (int i = 0; i < count; i++) {
        const char *word = keys[i]->word != NULL ? keys[i]->word : "";
        if (!is_listed(d, keys[i]))
            continue;

        writer_begin(json, NULL, '[');

        /* The keys in its label, as names between blanks.  The label "arrows" has its keys in
         * `also`. */
        const char *at = keys[i]->label;
        if (strcmp(at, "arrows") == 0)
            at = keys[i]->also;

        writer_begin(json, NULL, '[');
        for (; *at != '\0'; at += strspn(at, " ")) {
            const size_t length = strcspn(at, " ");
            const int code = code_by_name(at, length);
            if (code != CODE_NONE)
                writer_put(json, NULL, code_name(code).data);
            at += length;
        }

        writer_end(json);
        writer_put(json, NULL, word);
        writer_put(json, NULL, touch_hint(keys[i]->help != NULL ? keys[i]->help : "").data);
        writer_put(json, NULL, is_own(d, keys[i]));
        writer_end(json);
    }

    writer_end(json);
}

/* ---- screen readers -------------------------------------------------------------------------- */

enum { SHEET_BYTES = 4096 };

/* Appends the text in the screen's rows from `from` up to, but not including, `to`.  Each
 * stretch of blanks, box drawing or blocks (U+2500 to U+259F) becomes one blank. */
static void add_rows(const struct cells *cells, int from, int to, struct text *out) {
    bool gap = false;
    for (int at = from * cells->cols; at < to * cells->cols; at++) {
        const struct cell *cell = &cells->cell[at / cells->cols][at % cells->cols];
        const uint32_t rune = cell->rune;
        /* The start of a row separates words, too. */
        gap |= at % cells->cols == 0;

        if (rune == ' ' || (rune >= 0x2500 && rune < 0x25a0)) {
            gap = true;
            continue;
        }

        if (gap && out->length > 0)
            text_add_char(out, ' ');
        cell_add_text(cell, out);
        gap = false;
    }
}

/* Appends a sentence about a node, as "B: follower, term 2, follows A, does not reach C D. ". */
static void describe_node(const struct dashboard *d, uint8_t node, struct text *out) {
    const struct state *state = d->view->state;
    const uint8_t leader = state_acknowledged(state, node, d->now_us);
    struct node_set unreached = SET_EMPTY;
    text_addf(out, "%s: %s, term %u", node_name(node),
              status_name(state_status(state, node, d->now_us)), (unsigned)state->node[node].term);
    if (leader != NODE_NONE && leader != node)
        text_addf(out, ", follows %s", node_name(leader));

    for (uint8_t other = 0; other < d->view->nodes; other++) {
        if (other != node && !cuts_reach(&state->cuts, node, other))
            unreached = set_with(unreached, other);
    }

    if (!set_is_empty(unreached))
        text_addf(out, ", does not reach %s", short_set(unreached).data);
    text_add(out, ". ");
}

/* Appends what a screen reader should say about the page on top after a key was pressed: the
 * page's own description, the selected node, or the text of the rows that the page fills. */
static void describe_opened(const struct dashboard *d, struct text *out) {
    const struct page *page = page_on_top(d);
    struct layout layout;
    screen_layout(d, &layout);
    if (layout.too_small)
        return;
    /* While the search dialog covers the menu, describe the menu. */
    if (search_lies_on(d, &menu_page))
        page = &menu_page;

    /* A dialog and the space-time diagram are spoken by the rows from the line for messages
     * down, the help by all above the timeline. */
    if (page->speak != NULL) {
        page->speak(d, out);
    } else if (page->kind == PAGE_DIALOG || page == &space_time_page) {
        add_rows(d->cells, layout.message.row, d->cells->rows, out);
    } else if (page == &help_page) {
        add_rows(d->cells, 0, layout.message.row - layout.timeline.rows, out);
    } else if (page == &main_page) {
        if (d->playhead->past)
            text_addf(out, "In the past, at %s. ", short_time(d->now_us).data);
        else if (d->paused)
            text_add(out, "The clock is stopped. ");
        text_add(out, "The selected node is ");
        describe_node(d, d->selected, out);
    } else if (page == &prompt_page) {
        text_add(out, prompt_error());
    } else if (page->kind != PAGE_INPUT) {
        add_rows(d->cells, layout.body.row, layout.body.row + layout.body.rows, out);
    }
}

/* Writes each step of an incident's story as a string that begins with `before`.  A candidate's
 * further tries are left out: their sentence changes all the time, and would be spoken each time.
 */
static void write_story(const struct story *story, const char *before, struct writer *json) {
    for (int i = 0; i < story->count; i++) {
        struct text words = text_local(ANSWER_BYTES);
        if (story->step[i].kind == STORY_AGAIN)
            continue;

        text_add(&words, before);
        story_step_describe(&story->step[i], STORY_SHORT, &words);
        writer_put(json, NULL, words.data);
    }
}

/* Writes the page of the lesson, if one is shown, as strings to be spoken: a remark, its text
 * with any answers to choose from, and what the user has to do. */
static void write_lesson(const struct dashboard *d, struct writer *json) {
    struct player_page page;
    struct text words = text_local(SHEET_BYTES), wants = text_local(ANSWER_BYTES);
    if (!dashboard_lesson_page(d, &page))
        return;

    lesson_pane_add_text(&page, &words);
    for (int i = 0; i < page.choice_count; i++)
        text_addf(&words, " Answer %d: %s.", i + 1, page.choice[i]);
    writer_put(json, NULL, d->session->player.this_page.remark);
    writer_put(json, NULL, words.data);

    /* A page that waits for nothing, or for an event of the cluster, asks nothing of the user. */
    const bool off_track = lesson_pane_describe_request(d, &page, &wants);
    const bool by_itself = page.wants == PAGE_NOTHING || page.wants == PAGE_EVENT;
    if (off_track || !by_itself)
        writer_put(json, NULL, wants.data);
}

void spoken_write(const struct dashboard *d, bool keyed, struct writer *json) {
    static char opened[SHEET_BYTES];
    const struct story story = incident_story(d);
    if (keyed) {
        struct text text = text_in(opened, sizeof opened);
        describe_opened(d, &text);
    }

    writer_begin(json, "says", '[');
    /* An echo only repeats the command, which the story tells, too. */
    writer_put(json, NULL, d->answer_echo ? "" : touch_hint(d->answer).data);
    writer_put(json, NULL, page_on_top(d) == &main_page ? "" : page_on_top(d)->title);
    writer_put(json, NULL, opened);
    write_lesson(d, json);
    write_story(&story, "", json);
    if (d->second != NULL)
        write_story(&second_run_view(d->second, d->now_us)->story, "in the second cluster ", json);

    writer_end(json);
}
