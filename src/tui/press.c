#include "tui/press.h"

#include <string.h>

#include "tui/acts.h"
#include "tui/draw/strip.h"
#include "tui/library.h"
#include "tui/moved.h"
#include "tui/pages/pages.h"
#include "tui/paste.h"
#include "tui/terminal/display.h"

/* ---- when the footer names a key --------------------------------------------------- */

static bool always(const struct dashboard *d) {
    return d != NULL;
}
static bool in_the_past(const struct dashboard *d) {
    return d->playhead.past;
}
static bool in_the_present(const struct dashboard *d) {
    return !d->playhead.past;
}
static bool a_moment_is_picked(const struct dashboard *d) {
    return d->beats.picked;
}
static bool an_event_is_picked(const struct dashboard *d) {
    return d->stretch.picked;
}
static bool the_past_plays(const struct dashboard *d) {
    return d->playhead.past && d->playhead.playing;
}
static bool the_past_stands(const struct dashboard *d) {
    return d->playhead.past && !d->playhead.playing;
}
static bool the_clock_stands(const struct dashboard *d) {
    return !d->playhead.past && d->paused && !d->lesson.holds;
}
static bool the_clock_runs(const struct dashboard *d) {
    return !d->playhead.past && !d->paused;
}
static bool somebody_leads(const struct dashboard *d) {
    return !d->playhead.past && state_leader(d->view->state, d->now_us) != NODE_NONE;
}
static bool nodes_are_programs(const struct dashboard *d) {
    return d->view->header.elect.programs;
}
static bool it_is_a_system(const struct dashboard *d) {
    return d->view->header.elect.system;
}
static bool it_is_no_system(const struct dashboard *d) {
    return !it_is_a_system(d);
}
static bool it_can_resign(const struct dashboard *d) {
    return somebody_leads(d) && it_is_no_system(d);
}
static bool it_can_step(const struct dashboard *d) {
    const bool asked = d->lesson.holds && player_page_has_key(&d->session->player, ".");
    return (the_clock_stands(d) || asked) && it_is_no_system(d);
}
static bool it_has_stderr(const struct dashboard *d) {
    return nodes_are_programs(d) && it_is_no_system(d);
}
static bool a_quorum_counts(const struct dashboard *d) {
    return !nodes_are_programs(d); /* which count as they like */
}
static bool a_link_is_cut(const struct dashboard *d) {
    return !d->playhead.past && cuts_any(&d->view->state->cuts);
}
static bool it_is_down(const struct dashboard *d) {
    return !d->playhead.past && !selected_node(d)->live;
}
static bool it_is_stalled(const struct dashboard *d) {
    return !d->playhead.past && selected_node(d)->live && selected_node(d)->frozen;
}
static bool its_disk_hangs(const struct dashboard *d) {
    return !d->playhead.past && set_has(d->view->state->hung_disks, d->selected);
}
static bool its_disk_works(const struct dashboard *d) {
    return !d->playhead.past && d->view->state->elect.programs && !its_disk_hangs(d);
}
static bool it_runs(const struct dashboard *d) {
    return !d->playhead.past && selected_node(d)->live && !selected_node(d)->frozen;
}
static bool it_has_a_search(const struct dashboard *d) {
    return d->menu.fill != NULL;
}
static bool it_can_branch(const struct dashboard *d) {
    return why_no_branch(d) == NULL;
}

/* ---- the table ------------------------------------------------------------------------ */

#define DIGITS '1', '2', '3', '4', '5', '6', '7', '8', '9', '0'
#define LETTERS 'a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'
/* The table gives codes in parentheses, so that they pass as one argument. */
#define CODES(...)                                                                                 \
    (const int[]) {                                                                                \
        __VA_ARGS__, CODE_NONE                                                                     \
    }

struct key_row key_rows[] = {
#define X(function, where, label, codes, word, useful, acts, help)                                 \
    { function, (unsigned)(where), label, CODES codes, word, useful, acts, help },
    KEYS(X)
#undef X
        { .function = NULL },
};

static bool has_code(const struct key_row *row, int code) {
    const int *each = row->codes;
    while (*each != CODE_NONE && *each != code) each++;
    return *each != CODE_NONE;
}

/* Only keys of the pages change places; and what opens something closes it, too. */
static bool moves(const struct key_row *row) {
    return (row->where & IN_PAGES) != 0 || row->function == key_leave || row->function == key_line;
}

/* meant: the key in whose place this one is (tui/moved.h) */
static const struct key_row *find(enum page page, int code, int meant) {
    if (code == CODE_NONE) return NULL;
    for (const struct key_row *row = key_rows; row->function != NULL; row++) {
        if ((row->where >> page & 1u) == 0) continue;
        if (has_code(row, moves(row) ? meant : code)) return row;
    }
    return NULL;
}

const struct key_row *key_find(enum page page, int code) {
    return find(page, code, key_meant(code));
}

void keys_list(struct manual *out) {
    for (enum page page = 0; page < PAGE_COUNT; page++) {
        const char *title = page_title(page);
        for (const struct key_row *row = key_rows; row->function != NULL; row++) {
            if (!key_is_told(row, page)) continue;
            if (title != NULL) manual_head(out, title);
            title = NULL;
            manual_row(out, row->label, row->help);
        }
    }
}

/* ---- one key ------------------------------------------------------------------------------- */

static bool is_text(int code) {
    return (code >= ' ' && code <= '~') || code == CODE_ENTER || code == CODE_TAB;
}

/* A key of the page below is not unknown: it has to wait. */
static void refuse_unknown(struct dashboard *d, int code) {
    const struct key_row *row = d->on_top_count > 0 ? key_find(d->page, code) : NULL;
    const bool below = row != NULL && row->function != key_quit;
    if (below) answer_refuse(d, "Esc first, then %s", code_name(code));
    else answer_refuse(d, "no such key: ? lists them");
}

static void call(struct dashboard *d, const struct key_row *row, int code) {
    struct key_row here;
    if (row == NULL) return;
    if (key_here(d, row, &here)) here.function(d, code);
    else if (d->view->header.elect.logs) answer_refuse(d, "%s", why_no_branch(d));
    else refuse_unknown(d, code);
}

/* The lesson that is read may wait for just this key. */
static void press(struct dashboard *d, const struct key_row *row, int code) {
    if (code == CODE_ENTER && acts_enter(d)) return;
    const int pressed = code;
    const bool taken = lesson_key(d, &code);
    if (taken) row = find(page_on_top(d), code, code);
    /* a scenario is a stranger's: no Enter saves a file for it */
    const bool saves = row != NULL && (row->function == key_save || row->function == key_picture);
    if (!saves || code == pressed) call(d, row, code);
    if (taken) lesson_keyed(d);
}

static bool is_of_ring_or_view(const struct key_row *row) {
    static key_function *const looks[] = { key_space_time, key_beliefs,     key_worlds,    key_back,
                                           key_now,        key_mark_before, key_mark_after };
    for (size_t i = 0; i < sizeof looks / sizeof looks[0]; i++) {
        if (row->function == looks[i]) return true;
    }
    return row->acts;
}

bool key_press_again(struct dashboard *d, int code) {
    page_home(d);
    if (!lesson_takes(d, &code)) return false;
    const struct key_row *row = find(d->page, code, code);
    if (row != NULL && is_of_ring_or_view(row)) call(d, row, code);
    lesson_keyed(d);
    page_home(d);
    return true;
}

/* Enter, but only ever for the scenario. */
void key_continue(struct dashboard *d, int code) {
    (void)code;
    if (d->lesson.keyed) return; /* the page asked for this very key, and has it */
    page_home(d);
    press(d, &(struct key_row){ .function = key_read_on, .where = IN_PAGES }, CODE_ENTER);
}

/* A click does what a key would. */
void key_click(struct dashboard *d, int code) {
    const int row = d->mouse_row, col = d->mouse_col;
    struct click click = cells_click(&d->cells, row, col);
    (void)code;
    for (int off = -1; off <= 1 && click.on == CLICK_NOTHING; off += 2) { /* lines are thin */
        const struct click near = cells_click(&d->cells, row + off, col);
        if (near.on == CLICK_EVENT) click = near;
    }
    switch (click.on) {
    case CLICK_NOTHING: return;
    case CLICK_NODE:
        if (click.number >= d->view->nodes)
            answer_refuse(d, "%s is in the other world only", node_name((uint8_t)click.number));
        else if (page_on_top(d) == PAGE_CUT) key_cut_other(d, 'a' + (int)click.number);
        else d->selected = (uint8_t)click.number;
        return;
    case CLICK_EVENT: space_time_pick(d, click.number); return;
    case CLICK_BEAT:
        beat_pick(d, (int)click.number);
        key_beat_go(d, CODE_ENTER);
        return;
    case CLICK_TIME: timeline_go(d, click.number); return;
    case CLICK_ROW:
        d->menu.at = (int)click.number;
        key_menu_choose(d, CODE_ENTER);
        return;
    case CLICK_KEY: {
        const struct key_row *pressed = &key_rows[click.number % STRIP_NEXT_KEY];
        press(d, pressed, pressed->codes[click.number / STRIP_NEXT_KEY]);
        return;
    }
    }
    UNREACHABLE();
}

void key_press(struct dashboard *d, const struct term_key *key) {
    const enum page page = page_on_top(d);
    REQUIRE(d->selected < d->view->nodes);
    if (key->code != CODE_RESIZE) d->first_start = d->deeds.borrowed = false;
    if (key->code != CODE_RESIZE && d->deeds.again.goes_on) deeds_interrupt(d);
    d->changed = true;
    if (paste_takes(d, key->code)) return;
    const bool clicks =
        (key->code == CODE_PAGE_UP || key->code == CODE_PAGE_DOWN) && acts_have_clicker(d);
    const struct key_row *row = key_find(clicks ? PAGE_MAIN : page, key->code);
    /* to a question every key says no but one */
    if (row == NULL && page == PAGE_CONFIRM && is_text(key->code)) row = find(page, 'n', 'n');
    if (row == NULL || row->function != key_redraw) (void)answer_begin(d, false);
    d->mouse_row = key->row;
    d->mouse_col = key->col;
    if (row != NULL) press(d, row, moves(row) ? key_meant(key->code) : key->code);
    else if (!line_takes(d, key->code) && is_text(key->code)) refuse_unknown(d, key->code);
    d->answered_us = d->real_us;
}

void key_leave(struct dashboard *d, int code) {
    const enum page page = page_on_top(d);
    (void)code;
    if (page == PAGE_MAIN && d->playhead.past && d->live) {
        key_now(d, 'n');
    } else if (page == PAGE_MAIN) {
        main_leave(d);
    } else if (page == d->page) {
        d->page = PAGE_MAIN;
    } else if (page == PAGE_PROMPT || page == PAGE_FILTER || page == PAGE_SEARCH) {
        line_leave(d);
    } else if (page == PAGE_HELP && d->search.length > 0) {
        line_set(&d->search, ""); /* all of it again */
        d->scroll = 0;
    } else {
        if (page == PAGE_CONFIRM) answer_with(d, "not done");
        page_close(d);
    }
}

void key_suspend(struct dashboard *d, int code) {
    (void)code;
    if (display_has_terminal()) d->suspending = true;
    else answer_refuse(d, "--no-terminal: there is none to give back");
}

void key_quit(struct dashboard *d, int code) {
    (void)code;
    if (display_is_page()) answer_refuse(d, "a page ends when it is closed; :restart begins anew");
    else d->over = true;
}

void key_redraw(struct dashboard *d, int code) {
    (void)code;
    (void)d;
    display_redraw();
}
