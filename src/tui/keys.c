/* The keys that pages share, and how a key or a click finds its function. */
#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "io/manual.h"
#include "ring/ring.h"
#include "scenario/player.h"
#include "scenario/statement.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/cuts.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "tui/draw/draw.h"
#include "tui/model/dashboard.h"
#include "tui/model/link.h"
#include "tui/pages/logs_pages.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"
#include "tui/tui_main.h"
#include "why/words.h"

/* ---- faults ---------------------------------------------------------------------------------- */

static void act_on_node(struct dashboard *d, enum command_kind kind, uint8_t node) {
    struct command command = command_of(kind);
    command.who = set_of(node);
    act_on_ring(d, &command, 1);
}

/* k kills, s stalls or wakes. */
static void kill_or_stall(struct dashboard *d) {
    const struct state_node *node = selected_node(d);
    if (!node->live)
        answer_refuse(d, "%s is down%s: r revives it", node_name(d->selected),
                      d->key == 'k' ? " already" : "");
    else if (d->key == 'k') act_on_node(d, COMMAND_KILL, d->selected);
    else act_on_node(d, node->frozen ? COMMAND_WAKE : COMMAND_STALL, d->selected);
}

static void revive(struct dashboard *d) {
    if (!selected_node(d)->live) act_on_node(d, COMMAND_REVIVE, d->selected);
    else if (selected_node(d)->frozen)
        answer_refuse(d, "%s is stalled, not down: s wakes it", node_name(d->selected));
    else answer_refuse(d, "%s is not down", node_name(d->selected));
}

/* K kills it, R makes it resign. */
static void end_leader(struct dashboard *d) {
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    const bool kills = d->key == 'K';
    if (!kills && subject_info[d->view->header.subject].has_sandbox)
        answer_refuse(d, "a real system cannot be told to resign; try :shutdown leader, or :exec");
    else if (leader == NODE_NONE)
        answer_refuse(d, "nobody leads at the moment, so there is %s",
                      kills ? "no leader to kill" : "nothing to hand over");
    else if (!kills && d->view->state->node[leader].frozen)
        answer_refuse(d, "%s leads, but is stalled: it can do nothing until s wakes it",
                      node_name(leader));
    else act_on_node(d, kills ? COMMAND_KILL : COMMAND_RESIGN, leader);
}

static void toggle_disk(struct dashboard *d) {
    struct statement disk = { .command = command_of(COMMAND_DISK) };
    struct statement_error error;
    disk.command.who = set_of(d->selected);
    disk.command.hangs = !set_has(d->view->state->hung_disks, d->selected);
    if (statement_suits(&disk, &d->view->header, &error)) act_on_ring(d, &disk.command, 1);
    else answer_refuse(d, "%s", error.message);
}

static void isolate(struct dashboard *d) {
    struct command heal[NODES_MAX];
    int count = 0;
    const struct command cut_off = command_for(COMMAND_ISOLATE, set_of(d->selected));
    if (!state_reflects(d->view->state, &cut_off)) {
        act_on_node(d, COMMAND_ISOLATE, d->selected);
        return;
    }
    for (uint8_t other = 0; other < d->view->nodes; other++) {
        if (other == d->selected) continue;
        heal[count++] = (struct command){ .kind = COMMAND_HEAL, .from = d->selected, .to = other };
    }
    act_on_ring(d, heal, count);
}

static void heal(struct dashboard *d) {
    const struct command command = command_of(COMMAND_HEAL);
    if (cuts_any(&d->view->state->cuts)) act_on_ring(d, &command, 1);
    else if (set_is_empty(d->view->state->hung_disks)) answer_refuse(d, "no link is cut");
    else answer_refuse(d, "no link is cut; a disk hangs until `:free disk all`");
}

void key_undo(struct dashboard *d) {
    static struct command repairs[RECORDER_REPAIRS_MAX];
    int fault;
    if (!may_act(d)) return;
    const int count =
        recorder_repair(d->branch->recorder, d->view->state, d->now_us, &fault, repairs);
    if (count == 0) {
        answer_refuse(d, "nothing to undo: no fault is in force");
        return;
    }
    const struct command undone = d->branch->recorder->row[fault].command;
    const bool branches = d->playhead->past; /* then the answer is about the new branch */
    if (!act_on_ring(d, repairs, count) || branches) return;

    /* Undoing a fault does not bring the old leader back: say so. */
    const struct state *state = present_view(d)->state;
    const uint8_t leader = state_leader(state, d->present_us);
    struct text answer = answer_begin(d, false);
    text_add(&answer, "undone: ");
    command_print(&undone, &answer);
    if (undone.kind == COMMAND_KILL && !subject_info[state->subject].has_sandbox)
        text_addf(&answer, "; %s %s", words_names(repairs->who).at,
                  set_count(repairs->who) > 1 ? "return as followers" : "returns as a follower");
    if (leader != NODE_NONE) text_addf(&answer, "; %s still leads", node_name(leader));
}

/* ---- moving and leaving ---------------------------------------------------------------------- */

int key_lines(const struct dashboard *d) {
    enum { WHEEL_LINES = 3 };
    const int page_rows = d->rows / 3 > 1 ? d->rows / 3 : 1;
    switch (d->key) {
    case CODE_HOME: return -INT16_MAX;
    case CODE_END: return INT16_MAX;
    case CODE_PAGE_UP: return -page_rows;
    case CODE_PAGE_DOWN:
    case ' ': return page_rows;
    case CODE_WHEEL_UP: return -WHEEL_LINES;
    case CODE_WHEEL_DOWN: return WHEEL_LINES;
    case CODE_UP:
    case CODE_LEFT:
    case CODE_BACKTAB:
    case 'k': return -1;
    default: return 1;
    }
}

bool key_to_node(struct dashboard *d, uint8_t *node) {
    const int nodes = d->view->nodes;
    int to = (*node + nodes + key_lines(d)) % nodes;
    if (d->key >= '0' && d->key <= '9') to = (d->key - '0' + 9) % 10;
    if (d->key >= 'a' && d->key <= 'j') to = d->key - 'a';
    if (to >= nodes) return answer_refuse(d, "there is no such node");
    *node = (uint8_t)to;
    return true;
}

void key_select(struct dashboard *d) {
    key_to_node(d, &d->selected);
}

static void scroll(struct dashboard *d) {
    struct sheet_state *self = sheet_state(d, page_on_top(d));
    self->top = clamp(self->top + key_lines(d), 0, self->top_max);
}

void key_close(struct dashboard *d) {
    if (d->on_top_count > 0) page_close(d);
    else d->page = pages_of(d)[0];
}

void key_quit(struct dashboard *d) {
    if (IN_BROWSER) answer_refuse(d, "close the tab to quit; :restart starts over");
    else d->over = true;
}

static void redraw(struct dashboard *d) {
    (void)d;
    display_redraw();
}

/* ---- the tables ------------------------------------------------------------------------------ */

/* On every full page.  A key has one row for each word that the footer may call it. */
static const struct key full_keys[] = {
    /* what repairs the cluster or lets time go on comes even before a page's own keys */
    { "h", heal, "heal", "restore all links", .rank = -1, KEY_ACTS, IF_CUT },
    { "r", revive, "revive", "restart the selected node from stable storage", .rank = -1, KEY_ACTS,
      IF_NODE_DOWN },
    { "s", kill_or_stall, "wake", .rank = -1, KEY_ACTS, IF_NODE_STALLED },
    { "d", toggle_disk, "free disk", .rank = -1, KEY_ACTS, IF_DISK_HANGS },
    { "Space", key_pause, "resume", .rank = -1, KEY_REPLAYS, IF_CAN_RESUME },
    { "Space", key_pause, "play", .rank = -1, .when = IF_PAST_HELD },
    { "Space", key_pause, "hold", .rank = -1, .when = IF_PAST_PLAYING },
    { ".", key_step, "one hop", .rank = -1, KEY_REPLAYS, IF_CAN_STEP },
    { ",", key_jump, "back", .rank = -1, KEY_REPLAYS, IF_PAST },
    { ".", key_step, "on", "one event forward; with the clock stopped: let one hop's time pass",
      .rank = -1, .when = IF_PAST },
    { "n", key_now, "now", "back to the present; in a recording: to its end", .rank = -1,
      KEY_REPLAYS, IF_PAST },

    { "K", end_leader, "kill leader", "kill the leader", .rank = 1, KEY_ACTS, IF_LEADER },
    { "i", isolate, "isolate", "cut the selected node off from all others, or reconnect it",
      .rank = 2, KEY_ACTS },
    { "o", key_page, "log", .rank = 2, .when = IF_SYSTEM },
    { ",", key_jump, "back", "step back in time by one event", .rank = 2, .when = IF_PRESENT },
    { "L", key_library, "library", "lessons and failures, each on a fresh ring", "P", .rank = 3,
      .when = IF_PRESENT },
    { "Space", key_pause, "pause", "stop the clock, or let it run; in the past: play or hold it",
      .rank = 4, .when = IF_CAN_PAUSE },
    { "k", kill_or_stall, "kill", "kill the selected node: its thread ends", .rank = 4, KEY_ACTS,
      IF_NODE_RUNS },
    { "s", kill_or_stall, "stall", "freeze the selected node, or wake it", .rank = 4, KEY_ACTS,
      IF_NODE_RUNS },
    { "d", toggle_disk, "hang disk",
      "make the selected node's disk hang, or free it (programs, real systems)", .rank = 4,
      KEY_ACTS, IF_DISK_WORKS },
    { "R", end_leader, "hand over",
      "make the leader resign: another takes over at once, without a timeout", .rank = 5, KEY_ACTS,
      IF_CAN_RESIGN },
    { "z", key_undo, "undo", "undo the last fault", .rank = 5, KEY_ACTS },
    { "Left <", key_jump, "last mark",
      "back to the last mark of the timeline: a leader, a fault, a violation", .rank = 6,
      KEY_REPLAYS, IF_PAST },
    { "Right >", key_jump, "next mark", "forward to its next mark", .rank = 6, KEY_REPLAYS,
      IF_PAST },
    { "w", key_save, "save", "save what was done so far as a scenario (:save NAME)", .rank = 6,
      KEY_TERMINAL, IF_PRESENT },
    { "w", key_save, "link", "copy a link to this very moment (:save NAME downloads a scenario)",
      .rank = 6, KEY_BROWSER, IF_PRESENT },
    { "W", key_worlds, "two worlds",
      "a second world with the same faults (at first: no quorum), or back to one", .rank = 6,
      KEY_REPLAYS, IF_BUILTIN },
    { "V", key_worlds_choose,
      .help = "choose the second world: another quorum, algorithm or system", .rank = 6 },
    { "A", key_elections,
      .help = "the same ring with another algorithm: the gallery's, or the built-in one", .rank = 6,
      .when = IF_PRESENT },
    { "B", key_branches, "branches", "the branches of the run", .rank = 6, .when = IF_CAN_BRANCH },
    { "+", key_speed, .help = "faster, up to 10 times", .rank = 7, KEY_REPLAYS },
    { "-", key_speed, .help = "slower, down to a hundredth", "_", .rank = 7, KEY_REPLAYS },
    { "=", key_speed, .help = "automatic speed: slow while a leader is elected", .rank = 7,
      KEY_REPLAYS },
    { "1-9 0", key_select, .help = "select a node (0: the tenth); so does a click", .rank = 7 },
    { "Tab S-Tab", key_select, .help = "select the next or the previous node", .rank = 7 },
    { "Enter", key_read_on, .help = "lesson: continue", .rank = 8 },
    { "PgDn", key_continue, .help = "lesson: continue, as Enter does; for a presenter's clicker",
      .rank = 8 },
    { "PgUp", key_act_again, .help = "restart this act or lesson; at its start: the one before it",
      .rank = 8 },
    { "[", key_playlist, .help = "the previous act or lesson", .rank = 8 },
    { "]", key_playlist, .help = "the next act or lesson", .rank = 8 },
    { "Home", key_playlist, .help = "the first act or lesson", .rank = 8 },
    { "N", key_notes, .help = "show or hide the speaker's notes", .rank = 8 },
    { 0 },
};

static const struct key scroll_keys[] = {
    { "Up Down", scroll, "scroll", "scroll (also PgUp, PgDn, Home, End)",
      .also = KEYS_SCROLL_ALSO },
    { 0 },
};

static const struct key dialog_keys[] = {
    { "Esc", key_close, "cancel", .also = "^G", .rank = 9, KEY_PINNED },
    { 0 },
};

/* On every page; where text is typed, only those that are no characters. */
static const struct key global_keys[] = {
    { "S", key_picture, .help = "write what is on the screen as a new .svg picture", .rank = 8 },
    { "click",
      .help = "select the node, pick the message, press the key, go to the time under the mouse",
      .rank = 8 },
    { "Esc", key_close, "close", "one step back: close or cancel, return to now, leave a lesson",
      "^G", .rank = 9, KEY_PINNED },
    { "?", key_page, "help", "this help (also F1)", "F1", .rank = 9, KEY_PINNED },
    { "q", key_quit, "quit", "quit, from anywhere but text (there F10, or :q)", .rank = 9,
      KEY_PINNED | KEY_TERMINAL },
    { "F10", key_quit, .flags = KEY_TERMINAL },
    { "^L", redraw, .help = "redraw the whole screen", "Resize", .rank = 9 },
    { "^Z", key_suspend, .help = "suspend the program; fg comes back", .rank = 9, KEY_TERMINAL },
    { 0 },
};

/* ---- the keys of a page ---------------------------------------------------------------------- */

int key_codes(const struct key *key, int out[KEY_CODES_MAX]) {
    const char *const names[] = { key->label, key->also };
    int count = 0;
    for (int i = 0; i < 2 && names[i] != NULL; i++) {
        for (const char *at = names[i]; *at != '\0'; at += *at == ' ') {
            const size_t length = strcspn(at, " ");
            const bool is_range = length == 3 && at[1] == '-';
            const int first = is_range ? at[0] : code_by_name(at, length);
            const int last = is_range ? at[2] : first;
            REQUIRE(count + last - first < KEY_CODES_MAX);
            for (int code = first; code != CODE_NONE && code <= last; code++) out[count++] = code;
            at += length;
        }
    }
    return count;
}

static bool has_code(const struct key *key, int code) {
    int codes[KEY_CODES_MAX];
    for (int i = key_codes(key, codes); i-- > 0;) {
        if (codes[i] == code) return true;
    }
    return false;
}

/* The keys of a page in the order of precedence.  shared: with the tables of this file. */
static int collect(const struct dashboard *d, const struct page *page, bool shared,
                   const struct key *out[KEYS_MAX]) {
    const bool logs = d != NULL && d->view->header.subject == SUBJECT_LOGS;
    const bool full = shared && page->kind == PAGE_FULL, typing = page->kind == PAGE_INPUT;
    const unsigned absent = (IN_BROWSER ? KEY_TERMINAL : KEY_BROWSER) | (logs ? 0u : KEY_LOGS);
    const struct key *const of_full_pages = logs ? logs_keys : full_keys;
    const struct key *const tables[] = {
        page->keys,
        page->fill != NULL ? scroll_keys : NULL,
        typing ? input_keys : NULL,
        page->kind == PAGE_DIALOG ? dialog_keys : NULL,
        full ? of_full_pages : NULL,
        shared ? global_keys : NULL,
    };
    int count = 0;
    for (size_t i = 0; i < COUNT_OF(tables); i++) {
        for (const struct key *key = tables[i]; key != NULL && key->label != NULL; key++) {
            if ((key->flags & absent) != 0 || (typing && key->label[1] == '\0')) continue;
            REQUIRE(count < KEYS_MAX);
            out[count++] = key;
        }
    }
    for (int i = 0; full && !logs && pages[i] != NULL; i++) {
        REQUIRE(count < KEYS_MAX);
        if (pages[i]->key.help != NULL) out[count++] = &pages[i]->key;
    }
    return count;
}

int keys_of(const struct dashboard *d, const struct page *page, const struct key *out[KEYS_MAX]) {
    const int count = collect(d, page, true, out);
    for (int i = 1; i < count; i++) { /* a stable sort, which qsort() is not */
        const struct key *key = out[i];
        int at = i;
        for (; at > 0 && out[at - 1]->rank > key->rank; at--) out[at] = out[at - 1];
        out[at] = key;
    }
    return count;
}

/* Shared keys are listed once, for the first page. */
int keys_in_help(const struct dashboard *d, const struct page *page,
                 const struct key *out[KEYS_MAX]) {
    const int all = page == pages_of(d)[0] ? keys_of(d, page, out) : collect(d, page, false, out);
    int count = 0;
    for (int i = 0; i < all; i++) {
        if (out[i]->help != NULL) out[count++] = out[i];
    }
    return count;
}

void keys_list(struct manual *out) {
    for (const struct page *const *page = pages; *page != NULL; page++) {
        const struct key *keys[KEYS_MAX];
        const int count = keys_in_help(NULL, *page, keys);
        if (count > 0) manual_head(out, (*page)->title);
        for (int i = 0; i < count; i++) manual_row(out, keys[i]->label, keys[i]->help);
    }
}

static const struct key *find(const struct dashboard *d, const struct page *page, bool shared,
                              int code) {
    const struct key *keys[KEYS_MAX];
    const int count = collect(d, page, shared, keys);
    for (int i = 0; i < count; i++) {
        if (has_code(keys[i], code)) return keys[i];
    }
    return NULL;
}

const struct key *key_find(const struct dashboard *d, int code) {
    const struct page *page = page_on_top(d);
    const struct key *key = find(d, page, true, code);
    const bool closes = page->kind == PAGE_SHEET && page->key.label != NULL;
    return key == NULL && closes && has_code(&page->key, code) ? &page->key : key;
}

static bool holds(const struct dashboard *d, enum key_when when) {
    const struct state *state = d->view->state;
    const struct state_node *node = selected_node(d);
    const bool past = d->playhead->past, has_clock = !past && why_not_act(d) == NULL;
    switch (when) {
    case IF_ALWAYS: return true;
    case IF_PRESENT: return !past;
    case IF_PAST: return past;
    case IF_PAST_PLAYING: return past && d->playhead->playing;
    case IF_PAST_HELD: return past && !d->playhead->playing;
    case IF_PAST_OF_LIVE: return past && d->live;
    case IF_RECORDING: return past && !d->live;
    case IF_BUILTIN: return state->subject == SUBJECT_BUILTIN;
    case IF_PROGRAMS: return state->subject == SUBJECT_PROGRAM;
    case IF_SYSTEM: return state->subject == SUBJECT_SYSTEM;
    case IF_CAN_PAUSE: return has_clock && !d->branch->paused;
    case IF_CAN_RESUME: return has_clock && d->branch->paused && !d->lesson.holds;
    case IF_CAN_STEP:
        return has_clock && !subject_info[state->subject].runs_in_real_time &&
               (d->lesson.holds ? player_page_has_key(&d->session->player, ".")
                                : d->branch->paused);
    case IF_CAN_BRANCH: return why_no_branch(d) == NULL;
    case IF_CAN_RESIGN:
        return state_leader(state, d->now_us) != NODE_NONE &&
               !subject_info[state->subject].has_sandbox;
    case IF_LEADER: return state_leader(state, d->now_us) != NODE_NONE;
    case IF_CUT: return cuts_any(&state->cuts);
    case IF_NODE_RUNS: return node->live && !node->frozen;
    case IF_NODE_DOWN: return !node->live;
    case IF_NODE_STALLED: return node->live && node->frozen;
    case IF_DISK_WORKS:
        return subject_info[state->subject].runs_command &&
               !set_has(state->hung_disks, d->selected);
    case IF_DISK_HANGS: return set_has(state->hung_disks, d->selected);
    }
    UNREACHABLE();
}

int key_if_useful(const struct dashboard *d, const struct key *key) {
    const struct page *page = page_on_top(d);
    int codes[KEY_CODES_MAX];
    if (!holds(d, key->when) || (key->useful != NULL && !key->useful(d))) return CODE_NONE;
    if ((key->flags & KEY_ACTS) != 0) {
        /* in the past, the shared faults leave the footer to the keys of time */
        if (why_not_act(d) != NULL || (d->playhead->past && key->rank != 0)) return CODE_NONE;
    }
    const int count = key_codes(key, codes);
    for (int i = 0; i < count; i++) {
        /* a page's own key hides others with its code, unless it is only one of its words */
        const struct key *own = find(d, page, false, codes[i]);
        if (own == NULL || own == key || own->useful != NULL || own->when != IF_ALWAYS)
            return codes[i];
    }
    return CODE_NONE;
}

/* ---- pasted text, which the terminal marks: a stray paste must not kill nodes ---- */

/* Real time after which a paste is over, even if its end never came. */
enum { PASTE_TIMEOUT_US = 400000 };

static bool is_text(int code) {
    return (code >= ' ' && code <= '~') || code == CODE_ENTER || code == CODE_TAB;
}

/* Takes the key if it is part of a paste: into the line being typed, or nowhere. */
static bool paste_takes(struct dashboard *d, int code) {
    static int64_t until_us = TIME_PAST;
    static bool blank; /* a line break is waiting to become a blank */
    const bool breaks = code == CODE_ENTER || code == CODE_TAB;
    const bool goes_on = d->real_us < until_us && (is_text(code) || code == CODE_PASTE_END);
    if (code != CODE_PASTE_BEGIN && !goes_on) return false;
    until_us = code == CODE_PASTE_END ? TIME_PAST : d->real_us + PASTE_TIMEOUT_US;

    /* Text goes into an open input as one line, which waits for a real Enter. */
    if (page_on_top(d)->kind != PAGE_INPUT) {
        answer_refuse(d, "pasted text is not taken as keys; : takes a statement");
    } else if (is_text(code) && !breaks) {
        if (blank) input_type(d, ' ');
        input_type(d, code);
    }
    blank = breaks;
    return true;
}

/* ---- pressing one ---------------------------------------------------------------------------- */

static void call(struct dashboard *d, const struct key *key, int code) {
    d->key = code;
    if (key != NULL && ((key->flags & KEY_ACTS) == 0 || may_act(d))) key->press(d);
}

/* A lesson sees the key first.  If it takes Enter, it may press another key instead. */
static void press(struct dashboard *d, const struct key *key, int code) {
    const int pressed = code;
    if (code == CODE_ENTER && playlist_enter(d)) return;
    const bool taken = lesson_key(d, &code);
    if (taken) key = key_find(d, code);
    /* A scenario is untrusted: it must not turn Enter into a key that writes a file. */
    const bool writes = key != NULL && (key->press == key_save || key->press == key_picture);
    if (!writes || code == pressed) call(d, key, code);
    if (taken) lesson_keyed(d);
}

bool key_press_again(struct dashboard *d, int code) {
    page_home(d);
    if (!lesson_takes(d, &code)) return false;
    const struct key *key = key_find(d, code);
    bool replays = key != NULL && (key->flags & (KEY_ACTS | KEY_REPLAYS)) != 0;
    for (int i = 0; pages[i] != NULL; i++)
        replays |= key == &pages[i]->key && pages[i]->kind == PAGE_FULL;
    if (replays) call(d, key, code);
    lesson_keyed(d);
    page_home(d);
    return true;
}

/* Like Enter, but only ever for the lesson. */
void key_continue(struct dashboard *d) {
    if (d->lesson.keyed) return; /* the lesson asked for this very key */
    page_home(d);
    press(d, &(struct key){ .press = key_read_on }, CODE_ENTER);
}

static void click_at(struct dashboard *d, int row, int col) {
    struct click click = cells_click(&d->cells, row, col);
    const int code = (int)click.number;
    for (int off = -1; off <= 1 && click.on == CLICK_NOTHING; off += 2) { /* lines are thin */
        const struct click near = cells_click(&d->cells, row + off, col);
        if (near.on == CLICK_EVENT) click = near;
    }
    if (click.on == CLICK_NODE && click.number >= d->view->nodes) {
        answer_refuse(d, "%s is in the other world only", node_name((uint8_t)click.number));
        return;
    }
    for (int i = d->on_top_count; i >= 0; i--) {
        const struct page *page = i > 0 ? d->on_top[i - 1] : d->page;
        if (page->click != NULL && page->click(d, click)) return;
    }
    if (click.on == CLICK_NODE) d->selected = (uint8_t)click.number;
    if (click.on == CLICK_TIME) timeline_go(d, click.number);
    if (click.on == CLICK_KEY && (d->on_top_count == 0 || row == d->cells.rows - 1))
        press(d, key_find(d, code), code);
}

void key_press(struct dashboard *d, const struct term_key *pressed) {
    const int code = pressed->code;
    REQUIRE(d->selected < d->view->nodes);
    if (code != CODE_RESIZE) d->first_start = d->actions.borrowed = false;
    if (code != CODE_RESIZE && d->seek.active) seek_stop(d, true);
    d->changed = true;
    if (paste_takes(d, code)) return;

    const bool is_clicker =
        (code == CODE_PAGE_UP || code == CODE_PAGE_DOWN) && playlist_has_clicker(d);
    const struct key *key = is_clicker ? find(d, &main_page, true, code) : key_find(d, code);
    if (key == NULL || key->press != redraw) answer_begin(d, false);
    if (code == CODE_MOUSE) {
        click_at(d, pressed->row, pressed->col);
    } else if (key != NULL) {
        press(d, key, code);
    } else if (!input_type(d, code) && is_text(code)) {
        if (find(d, d->page, true, code) != NULL)
            answer_refuse(d, "Esc first, then %s", code_name(code));
        else if (!subject_info[d->view->header.subject].takes_faults)
            answer_refuse(d, "%s", why_no_branch(d));
        else answer_refuse(d, "no such key: ? lists them");
    }
}
