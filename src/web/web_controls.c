/* The browser's controls besides the screen: buttons, and text for screen readers.  Both are
 * written into the JSON of each frame. */
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/runner_page.h"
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
#include "tui/model/touch.h"
#include "tui/pages/last_incident.h"
#include "tui/pages/lesson_pane.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/page_search.h"
#include "tui/pages/pages.h"
#include "tui/pages/screen.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/input_dialog.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"
#include "web/web_imports.h"

/* ---- buttons, in place of the footer --------------------------------------------------------- */

/* The key tables define what a key does and when it is useful; this file only positions its
 * button. */
enum { BUTTON_COUNT = 4 };

/* Of the entries for one page and slot, the first whose key is currently useful is shown.  If none
 * is, the last is shown disabled.  A page without entries gets its first keys.  The last slot
 * defaults to Esc. */
static const struct button {
    const struct page *page;
    int slot, code;
    const char *label; /* NULL: the key's own label */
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
    { &explanation_page, 0, CODE_LEFT, "earlier" },
    { &explanation_page, 1, CODE_RIGHT, "later" },
    { &explanation_page, 2, CODE_TAB, "next node" },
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

struct shown_button {
    int code;
    const char *label;
    bool useful;
};

/* Returns true if the key `code` should have a button now.  On the main page, the keys that step
 * (.) and start the clock (space) replace the kill button only if the run cannot proceed without
 * them. */
static bool should_show_button(const struct dashboard *d, int code) {
    if (page_on_top(d) != &main_page)
        return true;
    if (code == '.')
        return d->lesson.has_paused_clock && !d->playhead->is_past;
    if (code == ' ')
        return d->is_paused || d->playhead->is_past;
    return true;
}

/* Returns the button for a key code, with `label`, or the key's own if that is NULL.  A key has one
 * keymap row for each of its labels, and the useful row is chosen. */
static struct shown_button button_for(const struct dashboard *d, int code, const char *label) {
    /* Rows with the same label are the same key. */
    const struct key_binding *keys[KEYS_MAX], *key = keymap_find(d, code);
    const int count = keymap_list_keys(d->page_set, page_on_top(d), keys);
    bool useful = false;
    if (key == NULL)
        return (struct shown_button){ code, "", false };

    for (int i = 0; i < count && !useful; i++) {
        if (strcmp(keys[i]->label, key->label) != 0 ||
            keymap_footer_code(d, page_on_top(d), keys[i]) == CODE_NONE)
            continue;
        key = keys[i];
        useful = true;
    }

    if (label == NULL)
        label = key->footer_text != NULL ? key->footer_text : "";
    if (lesson_hides(d, label))
        return (struct shown_button){ CODE_NONE, "", false };
    return (struct shown_button){ code, label, useful && should_show_button(d, code) };
}

static void place_buttons(const struct dashboard *d, struct shown_button shown[BUTTON_COUNT]) {
    const struct page *page = page_on_top(d);
    bool placed = false;
    for (int i = 0; i < BUTTON_COUNT; i++)
        shown[i] = (struct shown_button){ CODE_NONE, "", false };

    for (size_t i = 0; i < COUNT_OF(buttons); i++) {
        struct shown_button *slot = &shown[buttons[i].slot];
        if (buttons[i].page != page || slot->useful)
            continue;
        *slot = button_for(d, buttons[i].code, buttons[i].label);
        placed = true;
    }

    for (int i = 0; !placed && page->keys != NULL && i < BUTTON_COUNT - 1; i++) {
        int codes[KEY_CODES_MAX];
        if (page->keys[i].label == NULL || key_get_codes(&page->keys[i], codes) == 0)
            break;
        shown[i] = button_for(d, codes[0], NULL);
    }

    if (shown[BUTTON_COUNT - 1].code == CODE_NONE)
        shown[BUTTON_COUNT - 1] = button_for(d, CODE_ESC, NULL);
}

/* Returns the button of the useful key whose label starts a lesson's request, such as r for "revive
 * A".  Its code is CODE_NONE if there is no such key. */
static struct shown_button button_for_request(const struct dashboard *d, const char *request) {
    const struct key_binding *keys[KEYS_MAX];
    const int count = keymap_list_keys(d->page_set, page_on_top(d), keys);
    for (int i = 0; i < count; i++) {
        const int code = keymap_footer_code(d, page_on_top(d), keys[i]);
        if (code != CODE_NONE && keys[i]->footer_text != NULL &&
            text_starts_with(request, keys[i]->footer_text))
            return (struct shown_button){ code, keys[i]->footer_text, true };
    }

    return (struct shown_button){ CODE_NONE, "", false };
}

/* Places the button for a lesson's request, and returns its slot.  It replaces the button with the
 * same key or verb, or else the first.  A request for Enter, or for a command without a key, uses
 * the existing last button. */
static int place_request(const struct dashboard *d, const struct runner_page *page,
                         struct shown_button shown[BUTTON_COUNT]) {
    static char label[STATUS_MESSAGE_BYTES];
    struct text name = text_init(label, sizeof label);
    lesson_pane_append_button_label(d, page, &name);

    /* Enter executes any requested command, but keyboard users are shown its key. */
    struct shown_button requested = { CODE_ENTER, label, true };
    if (page->awaits == PAGE_KEY)
        requested.code = key_code_by_name(page->text, strlen(page->text));
    else if (!touch_is_enabled())
        requested = button_for_request(d, page->text);
    if (requested.code == CODE_NONE || text_equal(requested.label, LESSON_CONTINUE))
        return BUTTON_COUNT - 1;

    int slot = 0;
    for (int i = 0; i < BUTTON_COUNT - 1; i++) {
        const bool same_verb =
            shown[i].label[0] != '\0' && text_starts_with(requested.label, shown[i].label);
        if (shown[i].code == requested.code || same_verb)
            slot = i;
    }

    shown[slot] = requested;
    return slot;
}

/* The role of the buttons in a lesson. */
struct lesson_buttons {
    int requested; /* slot of the button that the lesson waits for, or -1 */
    bool is_quiz;  /* the buttons are the choices of a question */
};

/* Adapts the buttons to a lesson: the last one continues it, another performs its request, and a
 * question has one button per choice. */
static struct lesson_buttons adapt_to_lesson(const struct dashboard *d,
                                             struct shown_button shown[BUTTON_COUNT]) {
    struct runner_page page;
    if (d->overlay_count > 0 || !(dashboard_shows_lesson(d) || course_is_next_ready(d)))
        return (struct lesson_buttons){ .requested = -1 };

    shown[BUTTON_COUNT - 1] = (struct shown_button){ CODE_ENTER, LESSON_CONTINUE, true };
    /* If the screen is not in the state that the lesson expects, Enter must restore it first. */
    if (!dashboard_scenario_step(d, &page) || lesson_is_off_track(d))
        return (struct lesson_buttons){ .requested = -1 };

    if (page.awaits == PAGE_COMMAND || page.awaits == PAGE_KEY)
        return (struct lesson_buttons){ .requested = place_request(d, &page, shown) };
    if (page.awaits != PAGE_CHOICE)
        return (struct lesson_buttons){ .requested = -1 };

    static_assert((int)CHOICES_MAX <= (int)BUTTON_COUNT, "a slot for each choice");
    for (int i = 0; i < BUTTON_COUNT; i++) {
        if (i < page.choice_count)
            shown[i] = (struct shown_button){ '1' + i, page.choice[i], true };
        else
            shown[i] = (struct shown_button){ CODE_NONE, "", false };
    }

    return (struct lesson_buttons){ .requested = -1, .is_quiz = true };
}

/* Returns whether a key is listed under the "more" button: it must be useful now, have a
 * description, and neither need a keyboard nor have another control. */
static bool is_listed(const struct dashboard *d, const struct key_binding *key) {
    if (key->footer_text == NULL && key->help == NULL)
        return false;
    /* Digits select a node, as a click does, and input_keys edit a line of text. */
    if (text_starts_with(key->label, "1-9") || key == &input_keys[0] || key == &input_keys[1])
        return false;

    return keymap_footer_code(d, page_on_top(d), key) != CODE_NONE;
}

/* Returns true if `key` belongs to the top page, unless that is the main page.  A page's own keys
 * have rank 0. */
static bool is_page_key(const struct dashboard *d, const struct key_binding *key) {
    return page_on_top(d) != &main_page && key->rank == 0;
}

void buttons_write(struct dashboard *d, struct writer *json) {
    struct shown_button shown[BUTTON_COUNT];
    const struct key_binding *keys[KEYS_MAX];
    const int count = keymap_list_keys(d->page_set, page_on_top(d), keys);
    place_buttons(d, shown);
    const struct lesson_buttons lesson = adapt_to_lesson(d, shown);
    writer_put(json, "requested", lesson.requested);
    writer_put(json, "quiz", lesson.is_quiz);
    writer_begin(json, "buttons", '[');

    for (int i = 0; i < BUTTON_COUNT; i++) {
        writer_begin(json, NULL, '[');
        writer_put(json, NULL, shown[i].code != CODE_NONE ? key_code_name(shown[i].code).data : "");
        writer_put(json, NULL, shown[i].label);
        writer_put(json, NULL, shown[i].useful);
        writer_end(json);
    }

    writer_end(json);
    const bool covered = d->overlay_count > 0;
    writer_put(json, "course", covered ? "" : "C");
    writer_put(json, "started", progress_next_lesson() != 0);
    writer_begin(json, "more", '[');

    for (int i = 0; i < count; i++) {
        const char *label = keys[i]->footer_text != NULL ? keys[i]->footer_text : "";
        if (!is_listed(d, keys[i]))
            continue;

        writer_begin(json, NULL, '[');

        /* The label lists the names of the keys, separated by blanks.  The label "arrows" has its
         * keys in `aliases`. */
        const char *at = keys[i]->label;
        if (strcmp(at, "arrows") == 0)
            at = keys[i]->aliases;

        writer_begin(json, NULL, '[');
        for (; *at != '\0'; at += strspn(at, " ")) {
            const size_t length = strcspn(at, " ");
            const int code = key_code_by_name(at, length);
            if (code != CODE_NONE)
                writer_put(json, NULL, key_code_name(code).data);
            at += length;
        }

        writer_end(json);
        writer_put(json, NULL, label);
        writer_put(json, NULL, keys[i]->help != NULL ? keys[i]->help : "");
        writer_put(json, NULL, is_page_key(d, keys[i]));
        writer_end(json);
    }

    writer_end(json);
}

/* ---- screen readers -------------------------------------------------------------------------- */

enum { SPEECH_BYTES = 4096 };

/* Appends the text of the screen rows [from, to).  Each run of blanks, box drawing or blocks
 * (U+2500 to U+259F) becomes one blank. */
static void append_rows(const struct cells *cells, int from, int to, struct text *out) {
    bool gap = false;
    for (int at = from * cells->cols; at < to * cells->cols; at++) {
        const struct cell *cell = &cells->cell[at / cells->cols][at % cells->cols];
        const uint32_t rune = cell->rune;
        gap |= at % cells->cols == 0;

        if (rune == ' ' || (rune >= 0x2500 && rune < 0x25a0)) {
            gap = true;
            continue;
        }

        if (gap && out->length > 0)
            text_append_char(out, ' ');
        cell_append_text(cell, out);
        gap = false;
    }
}

/* Appends a sentence about a node, as "B: follower, term 2, follows A, does not reach C D. ". */
static void describe_node(const struct dashboard *d, uint8_t node, struct text *out) {
    const struct state *state = d->view->state;
    const uint8_t leader = state_accepted_leader(state, node, d->now_us);
    struct node_set unreached = SET_EMPTY;
    text_appendf(out, "%s: %s, term %u", node_name(node),
                 status_name(state_status(state, node, d->now_us)),
                 (unsigned)state->node[node].term);
    if (leader != NODE_NONE && leader != node)
        text_appendf(out, ", follows %s", node_name(leader));

    for (uint8_t other = 0; other < d->view->node_count; other++) {
        if (other != node && !cuts_can_reach(&state->cuts, node, other))
            unreached = set_with(unreached, other);
    }

    if (!set_is_empty(unreached))
        text_appendf(out, ", cannot reach %s", short_set(unreached).data);
    text_append(out, ". ");
}

/* Appends the screen reader's text for the top page: the page's own description, the selected node,
 * or the text of the page's rows. */
static void describe_top_page(const struct dashboard *d, struct text *out) {
    const struct page *page = page_on_top(d);
    struct layout layout;
    screen_compute_layout(d, &layout);
    if (layout.is_too_small)
        return;
    /* While the search dialog covers the menu, describe the menu. */
    if (search_is_open_on(d, &menu_page))
        page = &menu_page;

    /* For a dialog and the space-time diagram, read the rows from the message line down; for the
     * help, all rows above the timeline. */
    if (page->describe_for_screen_reader != NULL) {
        page->describe_for_screen_reader(d, out);
    } else if (page->kind == PAGE_DIALOG || page == &space_time_page) {
        append_rows(d->cells, layout.message.row, d->cells->rows, out);
    } else if (page == &help_page) {
        append_rows(d->cells, 0, layout.message.row - layout.timeline.rows, out);
    } else if (page == &main_page) {
        if (d->playhead->is_past)
            text_appendf(out, "In the past, at %s. ", short_time(d->now_us).data);
        else if (d->is_paused)
            text_append(out, "The clock is stopped. ");
        text_append(out, "The selected node is ");
        describe_node(d, d->selected_node, out);
    } else if (page == &prompt_page) {
        text_append(out, prompt_error());
    } else if (page->kind != PAGE_INPUT) {
        append_rows(d->cells, layout.body.row, layout.body.row + layout.body.rows, out);
    }
}

/* Writes each step of an incident as a string that starts with `prefix`.  A candidate's retries are
 * omitted, since their text changes constantly and would be announced each time. */
static void write_incident(const struct incident *incident, const char *prefix,
                           struct writer *json) {
    for (int i = 0; i < incident->count; i++) {
        struct text text = text_local(STATUS_MESSAGE_BYTES);
        if (incident->steps[i].kind == INCIDENT_CANDIDATE_AGAIN)
            continue;

        text_append(&text, prefix);
        incident_step_describe(&incident->steps[i], INCIDENT_SHORT, &text);
        writer_put(json, NULL, text.data);
    }
}

/* Writes the current lesson page, if any, for the screen reader: a note, the text with any choices,
 * and the requested action. */
static void write_lesson(const struct dashboard *d, struct writer *json) {
    struct runner_page page;
    struct text text = text_local(SPEECH_BYTES), request = text_local(STATUS_MESSAGE_BYTES);
    if (!dashboard_lesson_page(d, &page))
        return;

    lesson_pane_append_text(&page, &text);
    for (int i = 0; i < page.choice_count; i++)
        text_appendf(&text, " Answer %d: %s.", i + 1, page.choice[i]);
    writer_put(json, NULL, d->session->runner.this_page.note);
    writer_put(json, NULL, text.data);

    /* A page that waits for nothing, or for an event of the cluster, asks nothing of the user. */
    const bool off_track = lesson_pane_describe_prompt(d, &page, &request);
    const bool is_automatic = page.awaits == PAGE_NOTHING || page.awaits == PAGE_EVENT;
    if (off_track || !is_automatic)
        writer_put(json, NULL, request.data);
}

void screen_reader_write(const struct dashboard *d, bool was_key_pressed, struct writer *json) {
    static char opened[SPEECH_BYTES];
    const struct incident incident = last_incident_shown(d);
    if (was_key_pressed) {
        struct text text = text_init(opened, sizeof opened);
        describe_top_page(d, &text);
    }

    writer_begin(json, "announcements", '[');
    /* An echo only repeats the command, which the incident already includes. */
    writer_put(json, NULL, d->status_is_echo ? "" : d->status_message);
    writer_put(json, NULL, page_on_top(d) == &main_page ? "" : page_on_top(d)->title);
    writer_put(json, NULL, opened);
    write_lesson(d, json);
    write_incident(&incident, "", json);
    if (d->comparison != NULL)
        write_incident(&comparison_view(d->comparison, d->now_us)->incident,
                       "in the comparison cluster ", json);

    writer_end(json);
}
