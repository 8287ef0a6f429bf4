/* Logs: the main page, and the table of members.
 *
 * Names are long and the story is what matters: the panels stand on the ring only where that leaves
 * room for whole sentences; else side by side above the story, or one to a line. */
#include "tui/draw/draw.h"
#include "tui/logs/logs.h"
#include "tui/pages/scene.h"

enum { WORDS_BYTES = 200, STAND_COLS = 10, TIME_COLS = 9 };

/* What is drawn of all members. */
struct show {
    const struct dashboard *d;
    const struct view *view;
    struct names names;
    struct cells *cells;
};

static const struct logged_member *member_of(const struct show *show, uint8_t node) {
    return &show->view->state->logs.member[node];
}

/* ---- a member -------------------------------------------------------------------------------- */

/* "▸name ★ leader", the sign in column `sign_col` or behind the name.  Returns the column behind
 * it; 0: there was no room for the word. */
static int draw_head(const struct show *show, uint8_t node, struct rect rect, int sign_col) {
    const struct logged_member *member = member_of(show, node);
    const bool selected = show->d->selected == node;
    const enum style style = logs_style(member);
    const int cols = text_columns(show->names.of[node]);
    struct text words = text_local(WORDS_BYTES);
    if (sign_col < cols + 2) sign_col = cols + 2;
    const bool fits =
        sign_col + 3 + text_columns(member_status_info[member->standing].word) <= rect.cols;
    (void)cells_text(show->cells, rect, 0, 0, STYLE_KEY, selected ? "▸" : " ");
    (void)cells_text(show->cells, rect, 0, 1, selected ? STYLE_SELECTED : STYLE_TITLE,
                     show->names.of[node]);
    if (selected) cells_mark(show->cells, rect, 0, 1, cols, true);
    text_addf(&words, " %s %s%s", member_status_info[member->standing].sign,
              fits ? member_status_info[member->standing].word : "", fits ? " " : "");
    const int end = sign_col - 1 + cells_text(show->cells, rect, 0, sign_col - 1, style, words.at);
    return fits ? end : 0;
}

static void add_term(const struct show *show, uint8_t node, struct text *out) {
    const uint32_t term = logs_term(show->view->state, node);
    if (term == TERM_NONE) return;
    text_addf(out, "%s%s ", out->length > 0 ? ", " : "", show->view->header.logs.term);
    words_add_term(out, term);
}

static void draw_remark(const struct show *show, uint8_t node, struct rect rect, int row) {
    struct text words = text_local(WORDS_BYTES);
    logs_remark(show->view, &show->names, node, &words);
    draw_text_cut(show->cells, rect, row, 0, rect.cols, STYLE_PLAIN, words.at);
}

/* Where it is too long for one member, it is shorter for all. */
static void draw_heard(const struct show *show, uint8_t node, struct rect rect, int row) {
    static const char last[] = "last ";
    struct text words = text_local(WORDS_BYTES);
    bool shorter = false;
    for (uint8_t other = 0; other < show->view->nodes; other++) {
        logs_add_heard(show->view, other, show->d->now_us, show->d->live, &words);
        shorter |= (int)words.length > rect.cols;
        words = text_in(words.at, words.bytes);
    }
    logs_add_heard(show->view, node, show->d->now_us, show->d->live, &words);
    shorter &= text_starts(words.at, last);
    draw_text_cut(show->cells, rect, row, 0, rect.cols, STYLE_DIM,
                  words.at + (shorter ? sizeof last - 1 : 0));
}

/* What is inferred has a frame of dashes. */
static void draw_panel(const struct show *show, uint8_t node, struct rect outer) {
    const struct logged_member *member = member_of(show, node);
    const struct logs_state *logs = &show->view->state->logs;
    const struct rect inside = { outer.row + 1, outer.col + 2, outer.rows - 2, outer.cols - 4 };
    const enum style frame = set_has(logs->two_act, node) ? STYLE_BAD
                             : show->d->selected == node  ? STYLE_SELECTED
                                                          : STYLE_LINK;
    const bool dashed = member_status_info[member->standing].inferred || member->cut_off;
    struct text first = text_local(WORDS_BYTES);
    cells_begin(show->cells, CLICK_NODE, node);
    draw_erase(show->cells, outer);
    (void)draw_frame(show->cells, outer, true, frame, "", "");
    for (int col = 1; dashed && col < outer.cols - 1; col++) {
        cells_put(show->cells, outer, 0, col, 0x254c, frame);
        cells_put(show->cells, outer, outer.rows - 1, col, 0x254c, frame);
    }
    if (member->cut_off)
        draw_text_right(show->cells, outer, outer.rows - 1, outer.cols - 2, STYLE_WARN,
                        " " LOGS_CUT_OFF " ");
    const struct rect head = { outer.row, outer.col + 1, 1, outer.cols - 2 };
    if (draw_head(show, node, head, 0) == 0)
        text_add(&first, member_status_info[member->standing].word);
    add_term(show, node, &first);
    const int row = first.length > 0;
    draw_text_cut(show->cells, inside, 0, 0, inside.cols, STYLE_PLAIN, first.at);
    if (row < inside.rows - 1) draw_remark(show, node, inside, row);
    if (row < inside.rows) draw_heard(show, node, inside, inside.rows - 1);
    cells_end(show->cells);
}

/* The same in a line; of term, remark and when it was heard of as much as fits. */
static void draw_line(const struct show *show, uint8_t node, struct rect rect) {
    enum { TERM_COLS = 12, REMARK_COLS = 19, HEARD_COLS = 20 };
    const int name_cols = names_cols(&show->names);
    const int remark_cols = name_cols + 9 > REMARK_COLS ? name_cols + 9 : REMARK_COLS;
    struct text term = text_local(WORDS_BYTES);
    cells_begin(show->cells, CLICK_NODE, node);
    (void)draw_head(show, node, rect, name_cols + 2);
    const int head_cols = name_cols + STAND_COLS + 5;
    rect.col += head_cols;
    rect.cols -= head_cols;
    if (rect.cols >= TERM_COLS + remark_cols) {
        add_term(show, node, &term);
        draw_text_cut(show->cells, rect, 0, 0, TERM_COLS - 1, STYLE_PLAIN, term.at);
        rect.col += TERM_COLS;
        rect.cols -= TERM_COLS;
    }
    if (member_of(show, node)->cut_off)
        draw_text_cut(show->cells, rect, 0, 0, rect.cols, STYLE_WARN,
                      rect.cols > 15 ? LOGS_CUT_OFF : "cut off?");
    else if (rect.cols > 3) draw_remark(show, node, rect, 0);
    rect.col += remark_cols;
    rect.cols -= remark_cols;
    if (rect.cols >= HEARD_COLS) draw_heard(show, node, rect, 0);
    cells_end(show->cells);
}

/* Returns the rows that they take. */
static int draw_lines_of_members(const struct show *show, struct rect rect) {
    for (uint8_t node = 0; node < show->view->nodes && node < rect.rows; node++) {
        draw_line(show, node, (struct rect){ rect.row + node, rect.col, 1, rect.cols });
    }
    return show->view->nodes;
}

/* ---- what lies between them ------------------------------------------------------------------ */

static struct rect below(struct rect rect, int rows) {
    return (struct rect){ rect.row + rows, rect.col, rect.rows - rows, rect.cols };
}

static void draw_headline(const struct show *show, struct rect rect) {
    struct situation situation;
    logs_situation(show->view, &show->names, show->d->now_us, &situation);
    for (int i = 0; i < HEADLINE_LINES && i < rect.rows; i++) {
        const int left = (rect.cols - text_columns(situation.says[i])) / 2;
        draw_text_cut(show->cells, rect, i, left > 0 ? left : 0, rect.cols,
                      i == 0 ? logs_tone_style(situation.tone) : STYLE_PLAIN, situation.says[i]);
    }
}

struct story logs_story(const struct dashboard *d) {
    enum { AHEAD_MAX = 2000 }; /* events */
    static struct moment moment;
    static struct story whole;
    static uint64_t run; /* of which history that is, */
    static size_t end;   /* and after how many of its events */
    const struct history *history = &d->playhead.history;
    const struct story *begun = &d->view->story;
    const size_t shown = shown_events(d);
    if (begun->count == 0) return *begun;
    if (run == history->run && whole.step[0].first == begun->step[0].first && shown <= end)
        return whole;
    run = history->run;
    whole = *begun;
    for (end = shown; end < history->count && end < shown + AHEAD_MAX; end++) {
        const struct story *later = &history_view(history, &moment, end + 1)->story;
        if (later->step[0].first != begun->step[0].first) break;
        if (later->count == STORY_STEPS_MAX) break; /* what has come would be dropped for it */
        whole = *later;
    }
    return whole;
}

/* What is still to come of the incident is dim, and an arrow shows how far it has come. */
static void draw_story(const struct show *show, struct rect rect) {
    static struct event event;
    const struct dashboard *d = show->d;
    const struct story story = story_shown(d);
    const int picked = story_cursor.picked ? story_cursor.at : -1;
    if (story.count > 0 && rect.rows > 1 &&
        !logs_same_day(&d->view->header.logs, story.began_us, d->now_us)) {
        struct text date = text_local(WORDS_BYTES);
        logs_add_date(&d->view->header.logs, story.began_us, &date);
        (void)cells_text(show->cells, rect, 0, 1, STYLE_DIM, date.at);
        rect = below(rect, 1);
    }
    int come = 0;
    while (come < story.count && story.step[come].first < shown_events(d)) come++;
    const int first = come - rect.rows * 2 / 3 > 1 ? come - rect.rows * 2 / 3 : 1;
    for (int row = 0; row < rect.rows && row < story.count; row++) {
        const int at = story_step_in_row(&story, picked > 0 ? picked : first, rect.rows, row);
        struct rect line = { rect.row + row, rect.col, 1, TIME_COLS };
        if (!history_has(&d->playhead.history, story.step[at].first)) continue;
        history_get(&d->playhead.history, story.step[at].first, &event);
        cells_begin(show->cells, CLICK_BEAT, (uint32_t)at);
        logs_draw_time(d, &event, line, show->cells);
        line.col += TIME_COLS + 1;
        line.cols = rect.cols - TIME_COLS - 1;
        logs_draw_event(d, &event, at >= come, line, show->cells);
        if (at == come - 1 && come < story.count)
            cells_put(show->cells, rect, row, TIME_COLS, 0x25b8, STYLE_KEY); /* ▸ */
        if (at == picked) cells_mark(show->cells, rect, row, 0, rect.cols, true);
        cells_end(show->cells);
    }
}

/* ---- the page -------------------------------------------------------------------------------- */

static struct rect moved(struct rect part, struct rect to) {
    return (struct rect){ to.row + part.row, to.col + part.col, part.rows, part.cols };
}

/* False: there is no room for it. */
static bool draw_on_ring(const struct show *show, struct rect rect) {
    enum { STORY_COLS = 42, STORY_ROWS = 6, PANEL_ROWS = 5 };
    static struct scene scene;
    if (show->view->nodes < NODES_MIN) return false;
    scene_compute(&scene, show->d, false, rect, show->cells);
    const struct stage *stage = &scene.stage;
    if (!stage->fits || stage->story.cols < STORY_COLS || stage->story.rows < STORY_ROWS ||
        stage->panel[0].rows < PANEL_ROWS || names_cols(&show->names) > STORY_COLS / 3)
        return false;
    scene_draw_links(&scene);
    for (uint8_t node = 0; node < show->view->nodes; node++) {
        draw_panel(show, node, moved(stage->panel[node], rect));
    }
    draw_headline(show, moved(stage->headline, rect));
    draw_story(show, moved(stage->story, rect));
    return true;
}

/* Returns the rows that they take; 0: they would leave too few. */
static int draw_side_by_side(const struct show *show, struct rect rect) {
    enum { ROWS = 5, COLS_MIN = 22, COLS_MAX = 38, STORY_ROWS_MIN = 7 };
    const int nodes = show->view->nodes, name_cols = names_cols(&show->names) + 6;
    const int most = (rect.cols + 1) / ((name_cols > COLS_MIN ? name_cols : COLS_MIN) + 1);
    const int tiers = most > 0 ? (nodes + most - 1) / most : rect.rows;
    if (tiers * ROWS > rect.rows - STORY_ROWS_MIN) return 0;
    const int beside = (nodes + tiers - 1) / tiers;
    const int step = (rect.cols + 1) / beside < COLS_MAX ? (rect.cols + 1) / beside : COLS_MAX;
    const int left = rect.col + (rect.cols + 1 - beside * step) / 2;
    for (uint8_t node = 0; node < nodes; node++) {
        draw_panel(show, node,
                   (struct rect){ rect.row + node / beside * ROWS, left + node % beside * step,
                                  ROWS, step - 1 });
    }
    return tiers * ROWS;
}

static void logs_main_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    enum { STORY_COLS = 78, AIRY_ROWS = 16 };
    const struct show show = { d, d->view, logs_names(d), cells };
    struct rect rect = layout->body;
    rect.col++;
    rect.cols -= 2;
    if (draw_on_ring(&show, rect)) return;
    const int rows = draw_side_by_side(&show, rect);
    rect = below(rect, rows > 0 ? rows : draw_lines_of_members(&show, rect));
    if (rect.rows >= AIRY_ROWS) { /* else the status line has to do */
        draw_headline(&show, below(rect, 1));
        rect = below(rect, 1 + HEADLINE_LINES);
    }
    draw_story(&show, draw_narrowed(below(rect, rect.rows > 4), STORY_COLS));
}

/* ---- the table of members -------------------------------------------------------------------- */

/* Below it what is said of the selected one, with its whole name, and of the clocks. */
static void logs_members_draw(struct dashboard *d, const struct layout *layout,
                              struct cells *cells) {
    static struct why why;
    const struct show show = { d, d->view, logs_names(d), cells };
    struct rect rect = layout->body;
    struct text words = text_local(4 * WORDS_BYTES);
    if (rect.rows > d->view->nodes)
        rect = draw_frame(cells, rect, layout->boxed, STYLE_FRAME, "who says what", "");
    int row = draw_lines_of_members(&show, rect);
    row += rect.rows > row + 3;
    why_member(d->view, d->selected, d->now_us, &why);
    text_addf(&words, "%s; %s", why.line[0].text, why.line[why.count - 1].text);
    if (row < rect.rows) row = draw_lines(cells, rect, row, STYLE_TITLE, words.at);
    words = text_in(words.at, words.bytes);
    text_add(&words, "? marks what is inferred. ");
    logs_add_clocks(&d->view->header, &show.names, &words);
    if (row + 1 < rect.rows) (void)draw_lines(cells, rect, row + 1, STYLE_DIM, words.at);
}

const struct page logs_main_page = {
    .name = "dashboard",
    .title = "Keys",
    .keys = main_keys,
    .draw = logs_main_draw,
    .click = main_click,
    .state = &story_cursor,
    .state_bytes = sizeof story_cursor,
};

static const struct key members_keys[] = {
    { "arrows", key_select, "member", "select another member", .also = "Down Up Left Right" },
    { 0 },
};

const struct page logs_members_page = {
    .name = "beliefs",
    .title = "Members",
    .key = { .label = "b" },
    .keys = members_keys,
    .draw = logs_members_draw,
};
