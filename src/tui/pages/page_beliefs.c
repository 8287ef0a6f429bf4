/* The page "who believes what": a row a node, a column a link, and what it amounts to. */

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"

enum {
    NAME_COLS = 5,   /* "▸A ● " */
    WORD_COLS = 9,   /* "follower " */
    LEADER_COLS = 8, /* "A t1    " */
    TIME_COLS = 8,
    VOTE_COLS = 8,
    BAR_COLS_MIN = 8, /* of the promise, where there is room */
    BAR_COLS_MAX = 18,
    CELL_COLS_MIN = 3,
    CELL_COLS_MAX = 6,
    LINE_BYTES = 208,
};

/* Where each column begins; -1: no room for it. */
struct belief_columns {
    int cell, cell_cols; /* of the first column of links */
    int word, leader, promise, lease, vote, bar, bar_cols;
    int heard; /* of programs; these promise nothing, and whom they vote for they do not tell */
};

static int take(int *used, int cols, int wanted) {
    if (*used + wanted > cols) return -1;
    *used += wanted;
    return *used - wanted;
}

/* Does any program have a lease? */
static bool tells_leases(const struct view *view) {
    for (uint8_t i = 0; i < view->nodes; i++) {
        const int64_t lease_us = view->state->node[i].lease_us;
        if (lease_us != TIME_NEVER && lease_us != TIME_PAST) return true;
    }
    return false;
}

/* What matters least gives way first: bars, words, votes, leases, promises. */
static struct belief_columns table_fit(const struct view *view, int cols) {
    const int nodes = view->nodes;
    struct belief_columns t = { .word = -1,
                                .cell = NAME_COLS,
                                .leader = -1,
                                .promise = -1,
                                .lease = -1,
                                .vote = -1,
                                .bar = -1,
                                .heard = -1 };
    const int extras = WORD_COLS + LEADER_COLS + 2 * TIME_COLS + VOTE_COLS;
    t.cell_cols = (cols - NAME_COLS - extras) / (nodes > 0 ? nodes : 1);
    if (t.cell_cols < CELL_COLS_MIN) t.cell_cols = CELL_COLS_MIN;
    if (t.cell_cols > CELL_COLS_MAX) t.cell_cols = CELL_COLS_MAX;
    int used = NAME_COLS + nodes * t.cell_cols + 1;
    const bool words = used + extras <= cols;
    if (words) {
        t.word = NAME_COLS;
        t.cell += WORD_COLS;
        used += WORD_COLS;
    }
    t.leader = take(&used, cols, LEADER_COLS);
    if (view->header.elect.programs) {
        if (!view->header.elect.system) t.heard = take(&used, cols, TIME_COLS);
        if (tells_leases(view)) t.lease = take(&used, cols, TIME_COLS);
        return t;
    }
    t.promise = take(&used, cols, TIME_COLS);
    const int spare = cols - used - TIME_COLS - VOTE_COLS - 2;
    t.bar_cols = spare < BAR_COLS_MAX ? spare : BAR_COLS_MAX;
    t.bar = t.bar_cols >= BAR_COLS_MIN ? take(&used, cols, t.bar_cols + 2) : -1;
    t.lease = take(&used, cols, TIME_COLS);
    t.vote = take(&used, cols, VOTE_COLS);
    return t;
}

static void put(struct cells *cells, struct rect rect, int row, int col, enum style style,
                const char *text) {
    if (col >= 0) (void)cells_text(cells, rect, row, col, style, text);
}

static void draw_heading(const struct dashboard *d, const struct belief_columns *t,
                         struct rect rect, struct cells *cells) {
    put(cells, rect, 0, 1, STYLE_DIM, t->word >= 0 ? "from    to" : "to");
    for (uint8_t i = 0; i < d->view->nodes; i++) {
        const int col = t->cell + i * t->cell_cols;
        put(cells, rect, 0, col, i == d->link_to ? STYLE_KEY : STYLE_TITLE, node_name(i));
    }
    put(cells, rect, 0, t->leader, STYLE_DIM, "leader");
    put(cells, rect, 0, t->promise, STYLE_DIM, "promise");
    put(cells, rect, 0, t->lease, STYLE_DIM, "lease");
    put(cells, rect, 0, t->vote, STYLE_DIM, "vote");
    put(cells, rect, 0, t->heard, STYLE_DIM, "heard");
}

/* ---- one cell: does the row reach the column, and does it believe in it? -------------- */

static void draw_link(const struct view *view, uint8_t from, uint8_t to, struct rect rect, int row,
                      int col, struct cells *cells) {
    const bool there = state_reaches(view->state, from, to),
               back = state_reaches(view->state, to, from);
    if (!there) {
        put(cells, rect, row, col, back ? STYLE_WARN : STYLE_CUT, "✂");
    } else if (!back) {
        put(cells, rect, row, col, STYLE_WARN, "→"); /* this way only */
    } else if (view->state->delay_us[from][to] > 0) {
        put(cells, rect, row, col, STYLE_WARN, "~");
    } else {
        put(cells, rect, row, col, STYLE_DIM, "·");
    }
}

static void draw_cell(const struct view *view, int64_t now_us, uint8_t from, uint8_t to,
                      struct rect rect, int row, int col, struct cells *cells) {
    const struct state_node *n = &view->state->node[from];
    const uint8_t acknowledged = state_acknowledged(view->state, from, now_us);
    if (from == to) {
        const enum node_status status = state_status(view->state, from, now_us);
        put(cells, rect, row, col, status_style(status), status_glyph(status));
        return;
    }
    draw_link(view, from, to, rect, row, col, cells);
    if (acknowledged == to) {
        const bool leads = state_leads(view->state, to, now_us);
        put(cells, rect, row, col + 1, leads ? STYLE_LEADER : STYLE_WARN, leads ? "★" : "☆");
    } else if (n->voted == to) {
        put(cells, rect, row, col + 1, STYLE_DIM, "v");
    }
}

/* ---- the rest of a row ------------------------------------------------------------------ */

static void draw_leader(const struct view *view, int64_t now_us, uint8_t node, struct rect rect,
                        int row, int col, struct cells *cells) {
    const struct state_node *n = &view->state->node[node];
    const uint8_t leader = state_acknowledged(view->state, node, now_us);
    enum style style = STYLE_DIM;
    struct text words = text_local(16);
    if (view->header.elect.programs) {
        text_add(&words, leader == node ? "me" : leader == NODE_NONE ? "–" : node_name(leader));
        if (n->term != TERM_NONE) {
            text_add(&words, " t");
            words_add_term(&words, n->term);
        }
        style = leader == node ? STYLE_LEADER : leader == NODE_NONE ? STYLE_DIM : STYLE_PLAIN;
    } else if (leader == node) {
        text_add(&words, "me t");
        words_add_term(&words, n->lease_term);
        style = STYLE_LEADER;
    } else if (n->live && n->role == ROLE_LEADER) {
        text_add(&words, "(me) t");
        words_add_term(&words, n->term);
        style = STYLE_WARN;
    } else if (leader != NODE_NONE) {
        text_addf(&words, "%s t", node_name(leader));
        words_add_term(&words, n->follows_term);
        style = STYLE_PLAIN;
    } else {
        text_add(&words, "–");
    }
    put(cells, rect, row, col, style, words.at);
}

static void draw_promise(const struct view *view, int64_t now_us, uint8_t node, struct rect rect,
                         int row, const struct belief_columns *t, struct cells *cells) {
    const struct state_node *n = &view->state->node[node];
    const bool bound = n->live && now_us < n->promise_us;
    struct text words = text_local(16);
    if (bound) words_add_duration(&words, time_minus(n->promise_us, now_us));
    else text_add(&words, n->live ? "free" : "–");
    put(cells, rect, row, t->promise,
        bound     ? STYLE_PLAIN
        : n->live ? STYLE_GOOD
                  : STYLE_DIM,
        words.at);
    if (t->bar < 0 || !n->live) return;
    draw_bar(cells, rect, row, t->bar, t->bar_cols, STYLE_BAR,
             bound ? time_minus(n->promise_us, now_us) : 0, view->header.elect.timers.promise_us);
}

static void draw_lease(const struct view *view, int64_t now_us, uint8_t node, struct rect rect,
                       int row, int col, struct cells *cells) {
    const struct state_node *n = &view->state->node[node];
    const bool leads = state_leads(view->state, node, now_us);
    const bool lapsed = set_has(state_lapsed(view->state, now_us), node);
    struct text words = text_local(16);
    if (leads) words_add_duration(&words, time_minus(n->lease_us, now_us));
    else text_add(&words, lapsed ? "over" : "–");
    put(cells, rect, row, col, leads ? STYLE_LEADER : lapsed ? STYLE_WARN : STYLE_DIM, words.at);
}

/* How long ago it has heard the leader that it follows. */
static void draw_heard(const struct view *view, int64_t now_us, uint8_t node, struct rect rect,
                       int row, int col, struct cells *cells) {
    const struct state_node *n = &view->state->node[node];
    struct text words = text_local(16);
    if (!n->live || n->follows == NODE_NONE || n->follows == node || n->beat_us == TIME_PAST)
        text_add(&words, "–");
    else words_add_duration(&words, time_minus(now_us, n->beat_us));
    put(cells, rect, row, col, STYLE_PLAIN, words.at);
}

static void draw_vote(const struct view *view, uint8_t node, struct rect rect, int row, int col,
                      struct cells *cells) {
    const struct state_node *n = &view->state->node[node];
    struct text words = text_local(16);
    if (n->voted == NODE_NONE) {
        text_add(&words, "–");
    } else {
        text_addf(&words, "%s t", n->voted == node ? "me" : node_name(n->voted));
        words_add_term(&words, n->term);
    }
    put(cells, rect, row, col, STYLE_DIM, words.at);
}

static void draw_row(const struct dashboard *d, uint8_t node, const struct belief_columns *t,
                     struct rect rect, int row, struct cells *cells) {
    const enum node_status status = state_status(d->view->state, node, d->now_us);
    const enum style style = status_style(status);
    const bool here = node == d->selected;
    if (here) put(cells, rect, row, 0, STYLE_KEY, "▸");
    put(cells, rect, row, 1, here ? STYLE_KEY : STYLE_TITLE, node_name(node));
    put(cells, rect, row, 3, style, status_glyph(status));
    put(cells, rect, row, t->word, style, status_word(status));
    for (uint8_t to = 0; to < d->view->nodes; to++) {
        const int col = t->cell + to * t->cell_cols;
        draw_cell(d->view, d->now_us, node, to, rect, row, col, cells);
        if (here && to == d->link_to) cells_mark(cells, rect, row, col, 2, true);
    }
    if (t->leader >= 0) draw_leader(d->view, d->now_us, node, rect, row, t->leader, cells);
    if (t->promise >= 0) draw_promise(d->view, d->now_us, node, rect, row, t, cells);
    if (t->lease >= 0) draw_lease(d->view, d->now_us, node, rect, row, t->lease, cells);
    if (t->vote >= 0) draw_vote(d->view, node, rect, row, t->vote, cells);
    if (t->heard >= 0) draw_heard(d->view, d->now_us, node, rect, row, t->heard, cells);
}

/* ---- below the table ----------------------------------------------------------------------- */

static enum style case_style(enum beliefs_case is) {
    switch (is) {
    case BELIEFS_TWO_LEASES:
    case BELIEFS_ONE_TERM: return STYLE_BAD;
    case BELIEFS_OLD_LEADER:
    case BELIEFS_NOBODY: return STYLE_WARN;
    case BELIEFS_AGREED: return STYLE_GOOD;
    case BELIEFS_DIVIDED:
    case BELIEFS_CASES: return STYLE_PLAIN;
    }
    return STYLE_PLAIN;
}

static void cursor_words(const struct dashboard *d, struct text *out) {
    static struct why why;
    const uint8_t from = d->selected, to = d->link_to;
    if (from == to || to >= d->view->nodes) {
        why_stands(d->view, from, d->now_us, &why);
        text_add(out, why.line[0].text);
        return;
    }
    beliefs_link(d->view->state, from, to, out);
    if (!d->live || d->playhead.past || d->ended || d->readonly) return;
    text_addf(out, "; %s%s%s > %s", "Enter",
              state_reaches(d->view->state, from, to) ? " cuts " : " restores ", node_name(from),
              node_name(to));
}

/* Where there is room: every node's answer to "why do you not lead?", the selected one's
 * emphasized.  Returns the row after. */
static int draw_why(const struct dashboard *d, struct rect rect, int row, struct cells *cells) {
    static struct why why;
    for (uint8_t i = 0; i < d->view->nodes; i++, row++) {
        const enum node_status status = state_status(d->view->state, i, d->now_us);
        why_stands(d->view, i, d->now_us, &why);
        put(cells, rect, row, 1, status_style(status), status_glyph(status));
        draw_text_cut(cells, rect, row, 3, rect.cols - 4,
                      i == d->selected ? STYLE_TITLE : STYLE_PLAIN, why.line[0].text);
    }
    return row;
}

/* Where there is room: the three situations that look alike, the present one emphasized. */
static void draw_cases(enum beliefs_case is, struct rect rect, int row, struct cells *cells) {
    static const enum beliefs_case alike[] = { BELIEFS_OLD_LEADER, BELIEFS_ONE_TERM,
                                               BELIEFS_TWO_LEASES };
    enum { CASES = sizeof alike / sizeof alike[0] };
    if (row + CASES + 2 > rect.rows) return;
    draw_text_cut(cells, rect, ++row, 1, rect.cols - 2, STYLE_TITLE,
                  "Two that call themselves leader can be:");
    for (int i = 0; i < CASES; i++) {
        const bool here = alike[i] == is;
        if (here) put(cells, rect, row + 1 + i, 1, STYLE_KEY, "▸");
        draw_text_cut(cells, rect, row + 1 + i, 3, rect.cols - 4,
                      here ? case_style(is) : STYLE_PLAIN, beliefs_case_words(alike[i]));
    }
}

static void draw_words(const struct dashboard *d, struct rect rect, struct cells *cells) {
    struct beliefs beliefs;
    const bool airy = rect.rows >= 8;
    int row = airy ? 1 : 0;
    beliefs_explain(d->view->state, d->now_us, &beliefs);
    row = draw_lines(cells, rect, row, case_style(beliefs.is), beliefs.says);
    if (rect.rows >= 4) row = draw_lines(cells, rect, row, STYLE_PLAIN, beliefs.means);
    struct text words = text_local(LINE_BYTES);
    text_addf(&words, "groups: %s", beliefs.groups);
    row = draw_lines(cells, rect, row, STYLE_PLAIN, words.at);
    if (airy && row < rect.rows - 2) row++;
    /* a node's own sentence stands in the list, if that has room */
    if (d->selected != d->link_to || row + 1 + d->view->nodes > rect.rows) {
        words = text_in(words.at, words.bytes);
        cursor_words(d, &words);
        row = draw_lines(cells, rect, row, STYLE_TITLE, words.at);
    }
    const bool programs = d->view->header.elect.programs;
    draw_text_cut(
        cells, rect, row++, 1, rect.cols - 2, STYLE_DIM,
        programs
            ? "· open  ✂ cut  → one way  ~ slow   ★ follows  ☆ follows, though that leads no more"
            : "· open  ✂ cut  → one way  ~ slow   ★ acknowledges  ☆ its lease is over  v vote");
    if (row + d->view->nodes < rect.rows) row++;
    if (row + d->view->nodes <= rect.rows) row = draw_why(d, rect, row, cells);
    if (!programs) draw_cases(beliefs.is, rect, row, cells);
}

/* Rows of the frame above the table's heading. */
static int frame_rows(const struct view *view, const struct layout *layout) {
    return layout->body.rows > view->nodes + 1 ? 1 : 0;
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct rect rect = layout->body;
    const int needed = d->view->nodes + 1;
    if (rect.rows < needed) { /* no table: at least what it amounts to */
        draw_words(d, rect, cells);
        return;
    }
    if (frame_rows(d->view, layout) > 0) {
        const bool boxed = layout->boxed && rect.rows > needed + 2;
        rect = draw_frame(cells, rect, boxed, STYLE_FRAME, "who believes what", "");
    }
    const struct belief_columns t = table_fit(d->view, rect.cols);
    draw_heading(d, &t, rect, cells);
    for (uint8_t i = 0; i < d->view->nodes; i++) {
        const struct rect line = { rect.row + i + 1, rect.col, 1, rect.cols };
        draw_row(d, i, &t, rect, i + 1, cells);
        cells_rect_click(cells, line, CLICK_NODE, i);
    }
    if (rect.rows <= needed) return;
    const struct rect below = { rect.row + needed, rect.col, rect.rows - needed, rect.cols };
    draw_words(d, below, cells);
}

/* ---- keys ---------------------------------------------------------------------------------- */

static uint8_t moved(uint8_t at, int step, uint8_t nodes) {
    return (uint8_t)((at + nodes + step) % nodes);
}

static void key_link_move(struct dashboard *d, int code) {
    const uint8_t nodes = d->view->nodes;
    if (d->link_to >= nodes) d->link_to = 0;
    if (code == CODE_UP) d->selected = moved(d->selected, -1, nodes);
    else if (code == CODE_DOWN) d->selected = moved(d->selected, 1, nodes);
    else d->link_to = moved(d->link_to, code == CODE_LEFT ? -1 : 1, nodes);
}

static void key_link(struct dashboard *d, int code) {
    (void)code;

    if (d->selected != d->link_to) links_toggle(d, d->selected, d->link_to);
    else answer_refuse(d, "a node always reaches itself: choose a link with the arrows");
}

static const struct key keys[] = {
    { "arrows", key_link_move, "link", "move over the links, from row to column",
      .also = "Left Up Down Right" },
    { "Enter", key_link, "cut/restore", "cut or restore the link, this way only",
      .flags = KEY_ACTS },
    { 0 },
};

const struct page beliefs_page = {
    .name = "beliefs",
    .title = "Beliefs",
    .key = { "b", key_page, "beliefs", "who believes what, and who reaches whom", .rank = 3 },
    .keys = keys,
    .draw = draw,
};
