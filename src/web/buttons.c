/* The page's buttons, in the place of the footer.  What a key does, and when it is of use, is the
 * table's (tui/keys.h); here is only where it stands. */
#include <string.h>

#include "tui/acts.h"
#include "tui/moved.h"
#include "tui/pages/pages.h"
#include "tui/press.h"
#include "web/frame.h"

enum { PLACES = 4 };

/* Of those for a page and a place the first that is of use is shown; else the last, in grey. */
static const struct button {
    unsigned where; /* IN_* */
    int place, code;
    const char *word; /* NULL: the table's */
} buttons[] = {
    { IN_MAIN, 0, '.', NULL },
    { IN_MAIN, 0, ' ', NULL },
    { IN_MAIN, 0, 'r', NULL },
    { IN_MAIN, 0, 'K', NULL },
    { IN_MAIN, 1, 'n', NULL },
    { IN_MAIN, 1, 'h', NULL },
    { IN_MAIN, 1, 'p', "cut" },
    { IN_MAIN, 2, ',', NULL },
    { IN_MAIN, 3, 'y', NULL },
    { IN_SPACE_TIME | IN_MENU | IN_EVENTS | IN_OUTPUT, 0, CODE_UP, "up" },
    { IN_SPACE_TIME | IN_MENU | IN_EVENTS | IN_OUTPUT | IN_BELIEFS, 1, CODE_DOWN, "down" },
    { IN_SPACE_TIME, 2, 'y', NULL },
    { IN_BELIEFS, 0, CODE_RIGHT, "right" },
    { IN_BELIEFS | IN_MENU, 2, CODE_ENTER, NULL },
    { IN_WHY, 0, CODE_LEFT, "earlier" },
    { IN_WHY, 1, CODE_RIGHT, "later" },
    { IN_HELP, 0, CODE_LEFT, "previous" },
    { IN_HELP, 1, CODE_RIGHT, "next" },
    { IN_HELP | IN_EVENTS, 2, '/', NULL },
    { IN_PARTITION | IN_CUT, 0, ' ', NULL },
    { IN_PROMPT, 0, CODE_UP, NULL },
    { IN_PARTITION | IN_CUT | IN_LINES, 1, CODE_ENTER, NULL },
    { IN_CONFIRM, 1, 'y', NULL },
    { IN_WHY | IN_OUTPUT | IN_PARTITION, 2, CODE_TAB, "node" },
    { IN_CUT | IN_PROMPT, 2, CODE_TAB, NULL },
    { IN_ALL & ~IN_MAIN, 3, CODE_ESC, NULL },
};

/* What the button would press, now that keys may have changed places. */
static int code_now(enum page page, int code) {
    return (IN_PAGES >> page & 1) != 0 ? key_place(code) : code;
}

/* The clock and the dead take the place of the leader only when nothing else would happen. */
static bool is_called_for(const struct dashboard *d, const struct button *button) {
    const struct state *state = d->view->state;
    if (button->where != IN_MAIN) return true;
    if (button->code == '.') return d->lesson.holds && !d->playhead.past;
    if (button->code == ' ') return d->paused || d->playhead.past;
    if (button->code != 'r') return true;
    return state_leader(state, d->now_us) == NODE_NONE &&
           !state_is_quorum(state, state_connected(state));
}

/* A key has a row for each thing that it is called: the one of now, if it is of use. */
static bool find_word(const struct dashboard *d, const struct button *button, const char **word) {
    const enum page page = page_on_top(d);
    const struct key_row *does = key_find(page, code_now(page, button->code));
    *word = button->word != NULL ? button->word : does != NULL ? does->word : "";
    for (const struct key_row *each = does; does != NULL && each->function != NULL; each++) {
        struct key_row row;
        if (each->function != does->function || !key_is_useful(d, each, &row)) continue;
        if (button->word == NULL) *word = row.word;
        return is_called_for(d, button);
    }
    return false;
}

struct shown {
    int code;
    const char *word;
    bool useful;
};

static struct shown shown_at(const struct dashboard *d, int place) {
    const enum page page = page_on_top(d);
    struct shown shown = { CODE_NONE, "", false };
    for (size_t i = 0; i < sizeof buttons / sizeof buttons[0] && !shown.useful; i++) {
        if (buttons[i].place != place || (buttons[i].where >> page & 1) == 0) continue;
        shown.code = code_now(page, buttons[i].code);
        shown.useful = find_word(d, &buttons[i], &shown.word);
    }
    return shown;
}

/* The key whose word begins what a page asks for, as r of "revive A"; NULL: none is of use. */
static const struct key_row *key_of_deed(const struct dashboard *d, const char *deed) {
    for (const struct key_row *each = d->keys; each->function != NULL; each++) {
        struct key_row row;
        if (each->word[0] != '\0' && text_starts(deed, each->word) && key_is_useful(d, each, &row))
            return each;
    }
    return NULL;
}

/* A lesson goes on in the last place; what it asks for comes first. */
static void follow_lesson(const struct dashboard *d, struct shown shown[PLACES]) {
    struct player_page page;
    struct text astray = text_local(ANSWER_BYTES);
    if (d->on_top_count > 0 || !(is_reading(d) || acts_wait(d))) return;
    shown[PLACES - 1] = (struct shown){ CODE_ENTER, "go on", true };
    if (!player_page(&d->session->player, d->present_us, &page)) return;
    if (lesson_say_astray(d, &astray)) return;
    const struct key_row *deed = page.wants == PAGE_DEED ? key_of_deed(d, page.text) : NULL;
    const int asked = page.wants == PAGE_KEY ? code_by_name(page.text, strlen(page.text))
                      : deed != NULL         ? deed->codes[0]
                                             : CODE_NONE;
    bool is_there = asked == CODE_NONE;
    for (int i = 0; i < PLACES; i++) is_there |= shown[i].code == key_place(asked);
    if (!is_there) shown[0] = (struct shown){ key_place(asked), deed ? deed->word : "press", true };
    _Static_assert((int)CHOICES_MAX <= (int)PLACES, "a place for each");
    for (int i = 0; page.wants == PAGE_GUESS && i < page.choice_count; i++)
        shown[i] = (struct shown){ '1' + i, "answer", true };
}

/* Those of its label; nodes are chosen by a click. */
static void write_keys(const struct key_row *row, struct json *json) {
    const char *at = row->function == key_group       ? "1 2 3"
                     : row->function == key_link_move ? "Left Up Down Right"
                                                      : row->label;
    json_begin(json, NULL, '[');
    for (; *at != '\0'; at += strspn(at, " ")) {
        const size_t length = strcspn(at, " ");
        const int code = code_by_name(at, length);
        if (code != CODE_NONE) json_put(json, NULL, code_name(code));
        at += length;
    }
    json_end(json, ']');
}

static bool is_among(key_function *function, key_function *const *list) {
    while (*list != NULL && *list != function) list++;
    return *list != NULL;
}

static bool is_for_buttons(const struct dashboard *d, const struct key_row *row) {
    static key_function *const never[] = {
        key_click, key_select, key_edit, key_continue, key_redraw, key_previous, NULL,
    };
    static key_function *const of_lessons[] = {
        key_read_on, key_act_again, key_act_before, key_act_next, key_act_first, key_notes, NULL,
    };
    if (is_among(row->function, never)) return false;
    if (is_among(row->function, of_lessons) && d->session->player.count == 0) return false;
    return row->word[0] != '\0' || row->help[0] != '\0';
}

/* In the past a footer names only the keys of time.  But a finger has no other way to a fault
 * there, and so to a branch: they are asked for as if this moment were the present. */
static bool is_of_use(struct dashboard *d, const struct key_row *row, struct key_row *out) {
    if (key_is_useful(d, row, out)) return true;
    const bool of_clock = row->function == key_pause || row->function == key_step;
    const bool acts = (row->acts && !of_clock) || row->function == key_prompt;
    if (!d->playhead.past || !acts || why_not_act(d) != NULL) return false;
    d->playhead.past = false;
    const bool useful = key_is_useful(d, row, out);
    d->playhead.past = true;
    return useful;
}

void buttons_write(struct dashboard *d, struct json *json) {
    struct shown shown[PLACES];
    for (int i = 0; i < PLACES; i++) shown[i] = shown_at(d, i);
    follow_lesson(d, shown);
    json_begin(json, "buttons", '[');
    for (int i = 0; i < PLACES; i++) {
        json_begin(json, NULL, '[');
        json_put(json, NULL, shown[i].code != CODE_NONE ? code_name(shown[i].code) : "");
        json_put(json, NULL, shown[i].word);
        json_put(json, NULL, shown[i].useful);
        json_end(json, ']');
    }
    json_end(json, ']');
    const bool covered = d->on_top_count > 0;
    json_put(json, "course", covered ? "" : code_name(key_place('L')));
    json_put(json, "link", covered ? "" : code_name(key_place('w')));
    json_begin(json, "more", '[');
    for (const struct key_row *each = d->keys; each->function != NULL; each++) {
        struct key_row row;
        if (!is_of_use(d, each, &row) || !is_for_buttons(d, &row)) continue;
        json_begin(json, NULL, '[');
        write_keys(&row, json);
        json_put(json, NULL, row.function == key_cut ? "cut one link" : row.word);
        json_put(json, NULL, row.help);
        json_end(json, ']');
    }
    json_end(json, ']');
}
