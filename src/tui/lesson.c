#include "tui/lesson.h"

#include <string.h>

#include "tui/dashboard.h"
#include "tui/draw/draw.h"
#include "tui/time.h"
#include "tui/worlds.h"
#include "tui/pages/pages.h"

static bool page_of(const struct dashboard *d, struct player_page *out) {
    return player_page(&d->session->player, d->present_us, out) && out->line_count > 0;
}

bool is_reading(const struct dashboard *d) {
    struct player_page page;
    return page_of(d, &page);
}

/* ---- detours ------------------------------------------------------------------------------- */

/* The lesson goes along to the new branch, with what it plays. */
static bool begin_detour(struct dashboard *d, const struct command *did) {
    struct lesson *lesson = &d->lesson;
    const struct session *from = d->session;
    const int at = d->branches.branches.at, count = d->branches.branches.count;
    if (!branch_here(d, did)) return false;
    if (lesson->detour.branches == 0) {
        lesson->detour.home = at;
        lesson->detour.branches = count;
        lesson->detour.first = *did;
        lesson->detour.keyed = lesson->keyed;
    }
    d->played = d->branches.place[at].played;
    d->branches.place[at].played.scenario = NULL;
    session_detour(d->session, from);
    if (lesson->holds) set_paused(d, false);
    lesson->holds = false;
    return true;
}

static void end_detour(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    d->branches.place[lesson->detour.home].played = d->played;
    d->played.scenario = NULL;
    const int count = lesson->detour.branches;
    if (lesson->detour.keyed) deeds_note(d, "return", ""); /* the page has had its key */
    else deeds_take_back(d, d->deeds.before_detour);
    lesson->detour.branches = 0;
    branches_go_back(d, lesson->detour.home, count);
}

/* A riddle was solved there, or the lesson ended: the branches that were left play it no more. */
static void stay_on_detour(struct dashboard *d) {
    const struct branches *branches = &d->branches.branches;
    session_stop_playing(branches->branch[d->lesson.detour.home].session);
    for (int i = d->lesson.detour.branches; i < branches->at; i++)
        session_stop_playing(branches->branch[i].session);
    d->lesson.detour.branches = 0;
}

bool lesson_before_act(struct dashboard *d, const struct command *commands, int count) {
    const struct player *player = &d->session->player;
    bool allowed = true;
    for (int i = 0; i < count; i++) allowed &= player_allows(player, &commands[i]);
    if (d->playhead.past) return begin_detour(d, &commands[0]);
    if (allowed || player->detour || d->lesson.keyed) return true;
    if (why_no_branch(d) != NULL || !begin_detour(d, &commands[0])) {
        (void)answer_begin(d, false);
        d->lesson.differs = true;
    }
    return true;
}

/* ---- the screen as the lesson has it --------------------------------------------------------- */

static void keep_worlds(struct dashboard *d) {
    d->lesson.look.two_worlds = d->beside != NULL;
    struct text words = text_in(d->lesson.look.differs, sizeof d->lesson.look.differs);
    if (d->beside == NULL) return;
    d->lesson.look.beside = d->beside->over;
    beside_say(d->beside, true, &words);
}

/* A second real cluster could not catch up, so it is left as it is. */
static bool has_other_worlds(const struct dashboard *d) {
    if (d->session->header.elect.system) return false;
    struct text words = text_local(EVENT_TEXT_BYTES);
    if (d->beside != NULL) beside_say(d->beside, true, &words);
    return (d->beside != NULL) != d->lesson.look.two_worlds ||
           !text_equal(words.at, d->lesson.look.differs);
}

void lesson_lose_world(struct dashboard *d) {
    if (has_other_worlds(d)) return;
    d->lesson.look.two_worlds = false;
    d->lesson.look.differs[0] = '\0';
}

static bool waits_in_vain(const struct dashboard *d, const struct player_page *page) {
    const bool is_due_later = page->due_us != TIME_NEVER && page->due_us > d->present_us;
    return d->paused && !d->playhead.past && (page->wants == PAGE_EVENT || is_due_later);
}

bool lesson_say_astray(const struct dashboard *d, struct text *out) {
    const struct lesson *lesson = &d->lesson;
    struct player_page page;
    if (!page_of(d, &page)) return false;
    if (d->session->player.detour && page.wants == PAGE_RIDDLE) {
        text_add(out, "not solved yet; go on, or Enter for the ring as it was");
    } else if (d->session->player.detour) {
        text_add(out, "Enter returns to the lesson, which did not ask for: ");
        command_print(&lesson->detour.first, out);
    } else if (d->playhead.past && !lesson->look.past) {
        text_add(out, "this is the past: Enter returns to the lesson");
    } else if (d->page != lesson->look.page || has_other_worlds(d)) {
        text_add(out, "the page tells of another picture: Enter returns to it");
    } else if (waits_in_vain(d, &page)) {
        text_add(out, "the clock is stopped, and the page waits: Enter lets it run");
    }
    return out->at[0] != '\0';
}

static void show_look(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    char why[ANSWER_BYTES];
    if (d->playhead.past && !lesson->look.past) key_now(d, CODE_NONE);
    d->page = lesson->look.page;
    d->beats.picked = false;
    if (!has_other_worlds(d)) return;
    if (!lesson->look.two_worlds) worlds_close(d);
    else if (!worlds_open(d, &lesson->look.beside, why)) keep_worlds(d);
}

/* False: the screen is the lesson's already. */
static bool come_back(struct dashboard *d) {
    struct player_page page;
    struct text astray = text_local(ANSWER_BYTES);
    if (!lesson_say_astray(d, &astray)) return false;
    if (d->session->player.detour) end_detour(d);
    show_look(d);
    if (page_of(d, &page) && waits_in_vain(d, &page)) set_paused(d, false);
    d->lesson.asked = SET_EMPTY;
    return true;
}

bool lesson_takes(struct dashboard *d, int *code) {
    struct player_page page;
    struct text key = text_local(16);
    if (!player_page(&d->session->player, d->present_us, &page) ||
        !player_key(&d->session->player, code_name(*code)))
        return false;
    text_add(&key, code_name(*code));
    d->lesson.keyed = page.wants == PAGE_KEY && !text_equal(page.text, code_name(CODE_ENTER));
    *code = d->lesson.keyed ? code_by_name(page.text, strlen(page.text)) : CODE_NONE;
    if (d->lesson.keyed) text_addf(&key, " %s", node_name(d->selected));
    if (d->lesson.keyed) deeds_note_look(d);
    d->deeds.looked |= d->lesson.keyed;
    deeds_note(d, "press", key.at);
    return true;
}

bool lesson_key(struct dashboard *d, int *code) {
    if (d->on_top_count > 0) return false;
    if (*code != CODE_ENTER || !come_back(d)) return lesson_takes(d, code);
    d->lesson.keyed = false;
    *code = CODE_NONE;
    return true;
}

void lesson_keyed(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    if (lesson->keyed) {
        lesson->look.page = d->page;
        lesson->look.past = d->playhead.past;
        lesson->look.paused = d->paused && !lesson->holds;
        keep_worlds(d);
    }
    take_events(d); /* so that the next key finds the scenario there */
    lesson->keyed = false;
}

/* What a key has opened for the lesson stays for the next page, too, but no longer. */
static void turn_page(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    const bool opened = lesson->look.page != &main_page || lesson->look.past;
    if (!lesson->keyed && opened) {
        lesson->look.page = &main_page;
        lesson->look.past = false;
        show_look(d);
    }
    if (d->paused && !lesson->look.paused && !lesson->holds) set_paused(d, false);
}

/* ---- the clock, and the selected node -------------------------------------------------------- */

static void hold_clock(struct dashboard *d, bool holds) {
    if (holds ? !d->paused : d->lesson.holds) {
        set_paused(d, holds);
        d->changed = true;
    }
    d->lesson.holds = holds;
}

void lesson_refuse_clock(struct dashboard *d) {
    answer_refuse(d, "this page has stopped the clock; it runs again when the lesson goes on");
}

uint32_t lesson_permille(const struct dashboard *d) {
    const struct player *player = &d->session->player;
    const bool slows = player->here.slower > 0 && is_reading(d);
    return slows ? 1000 / (uint32_t)player->here.slower : SPEED_MAX_PERMILLE;
}

/* So that `r` brings back the node that the page names. */
static void select_asked(struct dashboard *d) {
    struct command asked[STATEMENT_COMMANDS_MAX];
    struct node_set left = SET_EMPTY;
    const struct node_set who =
        player_asked(&d->session->player, asked) > 0 ? asked[0].who : SET_EMPTY;
    for (uint8_t node = d->view->nodes; node-- > 0;) {
        asked[0].who = set_of(node);
        if (set_has(who, node) && !state_reflects(present_view(d)->state, &asked[0]))
            left = set_with(left, node);
    }
    if (!set_is_empty(left) && !set_equal(left, d->lesson.asked)) d->selected = set_first(left);
    d->lesson.asked = left;
}

void lesson_follow(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    const struct player *player = &d->session->player;
    struct player_page page;
    if (player->detour) return;
    if (lesson->detour.branches > 0) stay_on_detour(d);
    if (!page_of(d, &page)) {
        hold_clock(d, false);
        lesson->page = NULL;
        return;
    }
    if (lesson->page == NULL) {
        *lesson = (struct lesson){ .look = { .page = d->page, .paused = d->paused } };
        keep_worlds(d);
    } else if (lesson->page != &player->line[player->page]) {
        turn_page(d);
    }
    lesson->page = &player->line[player->page];
    hold_clock(d, player->here.pauses && (page.wants == PAGE_KEY || page.wants == PAGE_DEED ||
                                          page.wants == PAGE_GUESS));
    select_asked(d);
}

/* ---- the words of a page --------------------------------------------------------------------- */

struct pen {
    struct cells *cells; /* NULL: it only counts */
    struct rect rect;
    int row, col;
};

static void new_line(struct pen *pen) {
    if (pen->col > 0) pen->row++;
    pen->col = 0;
}

/* Words run on into the next row. */
static void write_words(struct pen *pen, enum style style, const char *at) {
    for (; *at != '\0'; at += strspn(at, " ")) {
        const size_t length = strcspn(at, " ");
        struct text word = text_local(EVENT_TEXT_BYTES);
        text_add_n(&word, at, length);
        at += length;
        if (pen->col + cells_width(word.at) > pen->rect.cols) new_line(pen);
        if (pen->cells != NULL)
            (void)cells_text(pen->cells, pen->rect, pen->row, pen->col, style, word.at);
        pen->col += cells_width(word.at) + 1;
    }
}

/* Each in a row of its own, if there are rows for that. */
static void write_choices(struct pen *pen, enum style style, const struct player_page *page) {
    const bool below = pen->row + page->choice_count <= pen->rect.rows;
    for (int i = 0; i < page->choice_count; i++) {
        if (below || pen->col + 4 + cells_width(page->choice[i]) > pen->rect.cols) new_line(pen);
        pen->col += 2;
        if (pen->cells != NULL) cells_begin(pen->cells, CLICK_KEY, (uint32_t)('1' + i));
        write_words(pen, STYLE_KEY, (const char[]){ (char)('1' + i), '\0' });
        write_words(pen, style, page->choice[i]);
        if (pen->cells != NULL) cells_end(pen->cells);
    }
    new_line(pen);
}

int lesson_words(const struct dashboard *d, const struct player_page *page, struct cells *cells,
                 struct rect rect, enum style style) {
    struct pen pen = { .cells = cells, .rect = rect };
    (void)d;
    bool fits = true;
    for (int i = 0; i < page->line_count; i++) fits &= cells_width(page->line[i]) <= rect.cols;
    for (int i = 0; i < page->line_count; i++) {
        if (fits && cells != NULL) (void)cells_text(cells, rect, i, 0, style, page->line[i]);
        if (fits) pen.row++;
        else write_words(&pen, style, page->line[i]);
    }
    new_line(&pen);
    write_choices(&pen, style, page);
    return pen.row;
}

int reader_rows(const struct dashboard *d) {
    enum { LINES = 3, LINE_COLS = 76 }; /* which is how scenarios are written */
    enum { TALL_ROWS = 34 };
    const int cols = d->cols > 3 ? d->cols - 2 : 1;
    struct player_page page;
    if (!page_of(d, &page)) return 0;
    const int usual = cols >= LINE_COLS ? LINES : (LINES * LINE_COLS + cols - 1) / cols;
    int needed = lesson_words(d, &page, NULL, (struct rect){ 0, 0, usual, cols }, STYLE_PLAIN);
    /* on a phone, which has rows to spare, what is asked and remarked takes more than one */
    if (cols < LINE_COLS && d->rows >= TALL_ROWS)
        needed += d->session->player.here.remark[0] != '\0' ? 2 : 1;
    return 2 + (needed > usual ? needed : usual);
}
