/* Space-time page: the messages, as lines from lane to lane. */
#include "tui/pages/diagram.h"

/* The lanes of sender and receiver; the first node has two, and the nearer is meant. */
static void ends_of(const struct view *view, const struct stretch_message *m, int *from, int *to) {
    *from = view->place[m->from];
    *to = view->place[m->to];
    const int n = view->nodes, distance = *to > *from ? *to - *from : *from - *to;
    if (*to == 0 && n - *from <= distance) *to = n;
    else if (*from == 0 && n - *to < distance) *from = n;
}

struct stroke {
    int from, to, step; /* columns; step 1 to the right, -1 to the left */
    int64_t sent_us, end_us;
    uint32_t rune;
    enum style style;
    bool bent;
};

static int stroke_col(const struct stroke *s, int64_t t_us) {
    const int64_t whole = s->end_us > s->sent_us ? s->end_us - s->sent_us : 1;
    return s->from + (int)((s->to - s->from) * (t_us - s->sent_us) / whole);
}

/* Where a line changes rows: never on a lane in between, which would hide the bend. */
static int bend_col(const struct pen *pen, const struct stroke *s, int64_t t_us) {
    const int col = stroke_col(s, t_us);
    return is_lane(pen->place, col) && col != s->from && col != s->to ? col - s->step : col;
}

/* A line across a lane; 0: the lane is a bar, and the line goes behind it. */
static uint32_t crossing(const struct stroke *s, uint32_t lane, uint32_t rune) {
    const bool heavy = lane == 0x2503;                        /* ┃ */
    if (lane == 0x00b7 || lane == ' ') return rune;           /* nobody is there */
    if (!s->bent) return 0;                                   /* dots go behind it */
    if (lane != 0x2502 && lane != 0x253c && !heavy) return 0; /* not │ ┼ */
    if (s->rune == 0x2550) return heavy ? 0x256b : 0x256a;    /* ╫ ╪ */
    return heavy ? 0x2542 : 0x253c;                           /* ╂ ┼ */
}

static void put_line(const struct pen *pen, const struct stroke *s, int row, int col,
                     uint32_t rune) {
    if (is_lane(pen->place, col)) {
        rune = crossing(s, cells_at(pen->cells, pen->place->rect, row, col), rune);
    }
    if (rune != 0) pen_put(pen, row, col, rune, s->style);
}

static uint32_t corner(const struct pen *pen, int step, bool down) {
    if (pen->d->ascii) return down ? '.' : step > 0 ? '`' : '\'';
    if (step > 0) return down ? 0x256e : 0x2570; /* ╮ ╰ */
    return down ? 0x256d : 0x256f;               /* ╭ ╯ */
}

/* One row of it, from the column where it enters to that where it leaves. */
static void stroke_row(const struct pen *pen, const struct stroke *s, int row, int64_t until_us) {
    const int64_t row_us = pen->place->top_us + row * pen->place->row_us;
    const int64_t row_end_us = row_us + pen->place->row_us;
    const bool first = s->sent_us >= row_us, last = until_us < row_end_us;
    int col = first ? s->from + s->step : bend_col(pen, s, row_us);
    int end = last ? stroke_col(s, until_us) : bend_col(pen, s, row_end_us);
    if (end == s->to) end -= s->step;
    if (col == s->from) col += s->step;
    const int enter = col;
    for (; s->step > 0 ? col <= end : col >= end; col += s->step) {
        uint32_t rune = s->rune;
        if (s->rune == 0x00b7 && ((col & 1) != 0)) continue; /* sparse */
        if (s->bent && !first && col == enter) rune = corner(pen, s->step, false);
        else if (s->bent && !last && col == end) rune = corner(pen, s->step, true);
        if (s->bent && !first && !last && enter == end) rune = 0x2502;
        put_line(pen, s, row, col, rune);
    }
}

static struct stroke stroke_of(const struct view *view, const struct stretch_message *m,
                               const struct place *place) {
    int from, to;
    ends_of(view, m, &from, &to);
    struct stroke s = {
        .from = lane_col(place, from),
        .to = lane_col(place, to),
        .step = to >= from ? 1 : -1,
        .sent_us = m->sent_us,
        .end_us = m->end_us,
        .rune = 0x2500,
        .style = STYLE_TOKEN_LEADER,
        .bent = true,
    };
    if (m->word[0] != '\0') {
        if (m->routine || view_is_routine(view, m->from, m->word, TIME_NEVER)) s.style = STYLE_DIM;
    } else if (m->kind == MESSAGE_ELECTION) {
        s.rune = 0x254c; /* ╌ */
        s.style = STYLE_TOKEN_ELECTION;
    } else if (m->kind == MESSAGE_RELEASE) {
        s.style = STYLE_FOLLOWER;
    } else if (m->kind == MESSAGE_HOPACK) {
        s.rune = 0x00b7;
        s.style = STYLE_DIM;
        s.bent = false;
    }
    return s;
}

static uint32_t token_rune(enum message_kind kind) {
    return kind == MESSAGE_LEADER ? 0x25c9 : kind == MESSAGE_ELECTION ? 0x25c7 : 0x25cb; /* ◉ ◇ ○ */
}

/* Arrow, cross, or the token itself where it is now. */
static void draw_end(const struct pen *pen, const struct stroke *s, const struct stretch_message *m,
                     int64_t until_us) {
    const int row = row_at(pen->place, until_us);
    if (m->fate == FATE_UNDER_WAY) {
        int col = stroke_col(s, until_us);
        if (col == s->from) col += s->step;
        if (col == s->to) col -= s->step;
        if (m->word[0] != '\0') pen_put(pen, row, col, 0x2022, s->style); /* • */
        else if (m->kind != MESSAGE_HOPACK) pen_put(pen, row, col, token_rune(m->kind), s->style);
        return;
    }
    const int col = s->to - s->step;
    if (m->fate == FATE_LOST) pen_put(pen, row, col, 0x2717, STYLE_BAD);            /* ✗ */
    else if (m->fate == FATE_DISCARDED) pen_put(pen, row, col, 0x00d7, STYLE_WARN); /* × */
    else if (m->kind == MESSAGE_HOPACK) pen_put(pen, row, col, 0x00b7, s->style);
    else pen_put(pen, row, col, s->step > 0 ? 0x25b8 : 0x25c2, s->style); /* ▸ ◂ */
}

/* As much of its type as there is room for up to the next lane. */
static void draw_type(const struct pen *pen, const struct stroke *s,
                      const struct stretch_message *m) {
    const int row = row_at(pen->place, m->sent_us), room = pen->place->spacing - 4;
    struct text word = text_local(EVENT_WORD_BYTES);
    text_addf(&word, "%s", m->word);
    const int cols = cells_width(word.at);
    if (cols > room) return;
    const int col = s->from + (s->step > 0 ? 2 : -1 - cols);
    for (int i = -1; i <= cols && pen->d->view->header.elect.system; i++) {
        const uint32_t rune = cells_at(pen->cells, pen->place->rect, row, col + i);
        if (rune >= '0' && rune <= 'z') return; /* another label */
    }
    (void)cells_text(pen->cells, pen->place->rect, row, col, s->style, word.at);
}

/* Whose it is, where the line begins. */
static void draw_origin(const struct pen *pen, const struct stroke *s,
                        const struct stretch_message *m) {
    const int row = row_at(pen->place, m->sent_us);
    const int col = s->from + 2 * s->step;
    if (m->word[0] != '\0') {
        if (!pen->d->view->header.elect.system) draw_type(pen, s, m);
        return;
    }
    if (m->kind == MESSAGE_HOPACK || pen->place->spacing < 5) return;
    pen_put(pen, row, col, (uint32_t)node_letter(m->origin), s->style);
}

static void draw_message(const struct pen *pen, int64_t now_us, const struct stretch_message *m,
                         bool picked) {
    struct stroke s = stroke_of(pen->d->view, m, pen->place);
    const int64_t until_us = m->fate == FATE_UNDER_WAY && now_us < m->end_us ? now_us : m->end_us;
    if (m->from >= pen->d->view->nodes || m->to >= pen->d->view->nodes || s.from == s.to) return;
    if (picked) {
        s.style = STYLE_SELECTED;
        if (s.bent) s.rune = 0x2550; /* ═ */
    }
    cells_begin(pen->cells, CLICK_EVENT, (uint32_t)m->number);
    int row = row_at(pen->place, m->sent_us), last = row_at(pen->place, until_us);
    if (row < 0) row = 0;
    if (last >= pen->place->rect.rows) last = pen->place->rect.rows - 1;
    for (; row <= last; row++) stroke_row(pen, &s, row, until_us);
    draw_end(pen, &s, m, until_us);
    draw_origin(pen, &s, m);
    cells_end(pen->cells);
}

static bool in_journey(const struct journey *journey, size_t number) {
    for (int i = 0; i < journey->count; i++) {
        if (journey->hop[i].message.number == number) return true;
    }
    return false;
}

/* Of a real system many share a row.  Votes get their labels first, routine packets last. */
static void draw_types(const struct pen *pen, const struct stretch *stretch) {
    for (int rank = 0; rank < 3; rank++) {
        for (int i = 0; i < stretch->message_count; i++) {
            const struct stretch_message *m = &stretch->message[i];
            const bool vote = text_find(m->word, strlen(m->word), "vote") >= 0;
            if (rank != (m->routine ? 2 : vote ? 0 : 1)) continue;
            const struct stroke s = stroke_of(pen->d->view, m, pen->place);
            cells_begin(pen->cells, CLICK_EVENT, (uint32_t)m->number);
            if (m->fate != FATE_UNDER_WAY) draw_end(pen, &s, m, m->end_us);
            draw_type(pen, &s, m);
        }
    }
    cells_end(pen->cells);
}

void messages_draw(const struct pen *pen, const struct stretch *stretch,
                   const struct journey *journey) {
    static const enum message_kind order[] = { MESSAGE_HOPACK, MESSAGE_RELEASE, MESSAGE_ELECTION,
                                               MESSAGE_LEADER };
    for (int kind = 0; kind < MESSAGE_COUNT; kind++) {
        for (int i = 0; i < stretch->message_count; i++) {
            if (stretch->message[i].kind != order[kind]) continue;
            draw_message(pen, stretch->now_us, &stretch->message[i], false);
        }
    }
    for (int i = 0; i < stretch->message_count; i++) {
        const struct stretch_message *m = &stretch->message[i];
        if (in_journey(journey, m->number)) draw_message(pen, stretch->now_us, m, true);
    }
    if (pen->d->view->header.elect.system) draw_types(pen, stretch);
}
