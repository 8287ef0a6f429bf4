/* Main page: the links of the ring, and the messages that travel or die on the way.
 *
 * Tokens of the built-in election follow the ring.  Messages of programs do that only between
 * neighbours; the others go across the middle, behind the texts. */
#include "tui/pages/scene.h"

enum {
    MESSAGES_MAX = 32,
    TRAIL_CELLS = 4,
    LINGER_US = 600000,   /* real time for which a dead message is shown */
    READABLE_US = 100000, /* real time; a faster message would only flicker */
};

static uint32_t rune_at(const struct scene *self, int row, int col) {
    return cells_at(self->cells, self->rect, row, col);
}

static void put(const struct scene *self, struct stage_cell at, uint32_t rune, enum style style) {
    cells_put(self->cells, self->rect, at.row, at.col, rune, style);
}

/* ---- links ---- */

/* Scissors in a gap.  If only one direction is cut, an arrow points that way. */
static void draw_cut(const struct scene *self, int place, bool forward_ok, bool back_ok) {
    static const int down[] = { 0, 1, 0, -1 }, right[] = { 1, 0, -1, 0 }; /* by edge */
    const struct stage *stage = &self->stage;
    const int cut = stage->cut[place];
    const struct stage_cell at = stage->path[cut];
    const int edge = at.corner ? (at.edge + 3) % 4 : at.edge;
    const int gap = down[edge] != 0 && !at.corner ? 1 : 2;
    for (int i = cut - gap; i <= cut + gap; i++) {
        if (i >= stage->first[place] && i < stage->first[place + 1])
            put(self, stage->path[i], ' ', STYLE_LINK);
    }
    put(self, at, U'✂', STYLE_CUT);
    if (forward_ok == back_ok) return;
    const int blocked = forward_ok ? (edge + 2) % 4 : edge;
    cells_put(self->cells, self->rect, at.row - down[blocked], at.col - right[blocked],
              U"→↓←↑"[blocked], STYLE_CUT);
}

void scene_draw_links(const struct scene *self) {
    const struct stage *stage = &self->stage;
    for (uint8_t node = 0; node < self->view->nodes; node++) {
        const uint8_t next = self->view->header.elect.next[node];
        const int place = scene_place(self, node);
        for (int i = stage->first[place]; i < stage->first[place + 1]; i++) {
            const struct stage_cell at = stage->path[i];
            put(self, at, (at.corner ? U"╭╮╯╰" : U"─│─│")[at.edge], STYLE_LINK);
        }
        const bool forward_ok = cuts_reach(&self->cuts, node, next);
        const bool back_ok = cuts_reach(&self->cuts, next, node);
        if (!forward_ok || !back_ok) draw_cut(self, place, forward_ok, back_ok);
    }
}

/* ---- where a message is ---- */

struct moving {
    const struct state_flight *flight;
    bool dead, routine;
    enum style style;
    int at;       /* index in the route */
    int permille; /* of its way; 0 once it is dead */
    struct stage_route route;
};

/* A token takes the way round without a cut, else the shorter one, else goes clockwise. */
static void choose_route(const struct scene *self, const struct state_flight *flight,
                         struct stage_route *out) {
    const struct stage *stage = &self->stage;
    const int from = scene_place(self, flight->from), to = scene_place(self, flight->to);
    if (self->programs) {
        const bool clockwise = (from + 1) % stage->nodes == to;
        if (clockwise || (to + 1) % stage->nodes == from)
            stage_along(stage, from, to, clockwise, ~0u, out); /* where a cut would be */
        else stage_across(stage, from, to, out);
        return;
    }
    unsigned cut_forward = 0, cut_back = 0;
    for (uint8_t node = 0; node < stage->nodes; node++) {
        const uint8_t next = self->view->header.elect.next[node];
        if (!state_reaches(self->state, node, next)) cut_forward |= 1u << scene_place(self, node);
        if (!state_reaches(self->state, next, node)) cut_back |= 1u << scene_place(self, node);
    }
    struct stage_route back;
    stage_along(stage, from, to, true, cut_forward, out);
    stage_along(stage, from, to, false, cut_back, &back);
    const bool whole = out->first_cut < 0, back_whole = back.first_cut < 0;
    if (whole == back_whole ? back.links < out->links : back_whole) *out = back;
}

enum style scene_token_style(const struct state_flight *flight) {
    if (flight->message == MESSAGE_RELEASE) return STYLE_FOLLOWER;
    return flight->message == MESSAGE_LEADER ? STYLE_TOKEN_LEADER : STYLE_TOKEN_ELECTION;
}

/* reason: why it was dropped, or DROP_COUNT while it is under way.  False: it is not shown. */
static bool place_message(const struct scene *self, const struct state_flight *flight,
                          enum drop_reason reason, struct moving *out) {
    const int64_t whole_us = flight->due_us - flight->sent_us;
    const int64_t gone_us = self->now_us - flight->sent_us;
    const int64_t hop_us = self->view->header.elect.timers.hop_us, speed = speed_now(self->d);
    const bool too_fast = !time_is_stopped(self->d) && hop_us * 1000 / READABLE_US < speed;
    if (flight->from >= self->view->nodes || flight->to >= self->view->nodes) return false;
    if (flight->from == flight->to || (!self->programs && flight->message == MESSAGE_HOPACK))
        return false;
    if (gone_us < 0 || whole_us <= 0 || whole_us > INT64_MAX / 1000) return false;
    out->flight = flight;
    out->routine = self->programs &&
                   (flight->routine ||
                    view_is_routine(self->view, flight->from, flight->word, flight->sent_us));
    if (out->routine && too_fast) return false;

    /* Where it stops: at the receiver, before a cut, or half way. */
    const struct stage_route *route = &out->route;
    choose_route(self, flight, &out->route);
    const int end = route->count - 1;
    const bool cut_off =
        reason == DROP_PARTITION ||
        (reason == DROP_COUNT && !state_reaches(self->state, flight->from, flight->to));
    int stop = reason == DROP_LOSS || (cut_off && self->programs) ? end / 2 : end;
    if (cut_off && route->first_cut > 0) stop = route->first_cut - 1;

    const bool held = self->state->node[flight->to].stalled && gone_us >= whole_us;
    out->at = (int)(time_min(gone_us, whole_us) * end / whole_us);
    out->permille = (int)(time_min(gone_us, whole_us) * 1000 / whole_us);
    out->dead = out->at >= stop && (stop < end || reason != DROP_COUNT || held);
    if (out->routine) out->style = STYLE_DIM;
    else if (out->dead) out->style = STYLE_BAD;
    else if (!self->programs) out->style = scene_token_style(flight);
    else out->style = status_looks[self->status[flight->from]].style;
    if (!out->dead) {
        /* A token may arrive although both ways round are cut; it is hidden between the cuts. */
        return self->programs || stop < end || out->at < route->first_cut ||
               out->at > route->last_cut;
    }
    if (out->routine && reason == DROP_DOWN) return false; /* the panel says enough */
    out->at = stop;
    out->permille = 0;
    int64_t linger_us = LINGER_US / 1000 * speed;
    if (self->programs && !too_fast) linger_us = time_min(linger_us, 2 * hop_us);
    return gone_us - whole_us * stop / (end > 0 ? end : 1) < linger_us;
}

/* ---- how it looks ---- */

/* For each row of the stage, the columns [from, to) that the texts take, with a margin of one. */
static struct { int from, to; } text_span[CELLS_ROWS_MAX];

/* A label may cover these, but no other label. */
static bool is_blank_or_line(uint32_t rune) {
    return rune == ' ' || rune == U'✂' || (rune >= U'─' && rune < U'▀');
}

static void find_texts(const struct scene *self, struct rect rect) {
    for (int row = rect.row; row < rect.row + rect.rows && row < CELLS_ROWS_MAX; row++) {
        for (int col = rect.col; col < rect.col + rect.cols; col++) {
            const uint32_t rune = rune_at(self, row, col);
            if (rune == 0 || is_blank_or_line(rune)) continue;
            if (text_span[row].to == 0) text_span[row].from = col - 1;
            text_span[row].to = col + 2;
        }
    }
}

/* What a program's message finds in a cell.  FIXED is a panel, a text or the edge of the stage. */
static enum occupant { FREE, LABEL, FIXED } occupant(const struct scene *self, int row, int col) {
    const uint32_t rune = rune_at(self, row, col);
    if (rune == 0 || stage_is_panel(&self->stage, row, col)) return FIXED;
    if (col >= text_span[row].from && col < text_span[row].to) return FIXED;
    return is_blank_or_line(rune) || rune == U'·' ? FREE : LABEL;
}

/* On the ring a short heavy line; across the middle, dots back to the sender. */
static void draw_trail(const struct scene *self, const struct moving *message) {
    struct stage_cell last = message->route.cell[message->at];
    for (int i = message->at - 1; i >= 0 && !message->routine && !message->dead; i--) {
        const struct stage_cell at = message->route.cell[i];
        const uint32_t rune = rune_at(self, at.row, at.col);
        if (at.edge != EDGE_NONE) {
            if (message->at - i > TRAIL_CELLS || rune == U'✂') return;
            put(self, at, (at.corner ? U"┏┓┛┗" : U"━┃━┃")[at.edge], message->style);
        } else if (at.row != last.row || at.col <= last.col - 3 || at.col >= last.col + 3) {
            last = at;
            if (rune == ' ' && occupant(self, at.row, at.col) == FREE &&
                at.col != text_span[at.row].from - 1 && at.col != text_span[at.row].to)
                put(self, at, U'·', message->style);
        }
    }
}

/* For a projector, a label that is drawn becomes a solid block of up to three rows.  The parts
 * around it cover only lines and trails. */
static void enlarge(const struct scene *self, int row, int col, int cols, enum style style) {
    const struct rect parts[] = { { row, col - 1, 1, 1 },
                                  { row, col + cols, 1, 1 },
                                  { row - 1, col - 1, 1, cols + 2 },
                                  { row + 1, col - 1, 1, cols + 2 } };
    cells_mark(self->cells, self->rect, row, col, cols, true);
    for (const struct rect *part = parts; part < parts + COUNT_OF(parts); part++) {
        bool clear = true;
        for (int i = part->col; i < part->col + part->cols; i++) {
            const uint32_t rune = rune_at(self, part->row, i);
            clear &= (is_blank_or_line(rune) && rune != U'✂') || rune == U'·' ||
                     stage_is_panel(&self->stage, part->row, i);
        }
        for (int i = part->col; clear && i < part->col + part->cols; i++) {
            if (stage_is_panel(&self->stage, part->row, i)) continue;
            cells_put(self->cells, self->rect, part->row, i, ' ', style);
            cells_mark(self->cells, self->rect, part->row, i, 1, true);
        }
    }
}

/* Two labels that touch would be read as one. */
static bool has_room(const struct scene *self, int row, int col, int cols) {
    for (int i = 0; i < cols; i++) {
        if (occupant(self, row, col + i) != FREE) return false;
    }
    return occupant(self, row, col - 1) != LABEL && occupant(self, row, col + cols) != LABEL;
}

/* A program's message: its type, as near to its place as there is room, else just a sign. */
static void draw_type(const struct scene *self, const struct moving *message) {
    const struct stage_cell at = message->route.cell[message->at];
    char label[17];
    text_format(label, sizeof label, "%s%s", message->dead ? "✗ " : "", message->flight->word);
    const int cols = text_columns(label);
    for (int margin = 1; margin >= 0; margin--) {
        for (int i = 0; i <= 2 * (cols / 2 + 3); i++) {
            const int col = at.col - cols / 2 + (i % 2 == 0 ? i / 2 : -(i + 1) / 2);
            if (!has_room(self, at.row, col - margin, cols + 2 * margin)) continue;
            cells_text(self->cells, self->rect, at.row, col, message->style, label);
            if (self->d->projector && !message->dead && !message->routine)
                enlarge(self, at.row, col, cols, message->style);
            return;
        }
    }
    if (has_room(self, at.row, at.col - 1, 3))
        put(self, at, message->dead ? U'✗' : U'•', message->style);
}

/* A heartbeat was sent by a leader, even if that has died since; a request for votes stays one. */
static bool is_heartbeat(const struct scene *self, const struct state_flight *flight) {
    const struct state_node *origin = &self->state->node[flight->origin];
    if (flight->message != MESSAGE_LEADER) return false;
    return state_leads(self->state, flight->origin, self->now_us) ||
           (origin->role != ROLE_ELECTED && origin->leased_us != TIME_PAST &&
            flight->left_us >= origin->leased_us);
}

/* A token, "◉ B ●●○", between the panels of its row.  It is left out where another label is. */
static void draw_token(const struct scene *self, const struct moving *message) {
    const struct state_flight *flight = message->flight;
    const struct stage_cell at = message->route.cell[message->at];
    int from = at.col, to = at.col;
    while (from > 0 && !stage_is_panel(&self->stage, at.row, from - 1)) from--;
    while (to < self->rect.cols && !stage_is_panel(&self->stage, at.row, to)) to++;

    const bool heartbeat = is_heartbeat(self, flight);
    const char *sign = flight->message == MESSAGE_RELEASE ? "○" : "◇";
    if (flight->message == MESSAGE_LEADER) sign = heartbeat ? "♥" : "◉";
    struct text label = text_local(48);
    text_addf(&label, "%s %s", message->dead ? "✗" : sign, node_name(flight->origin));
    if (flight->message == MESSAGE_LEADER && self->need > 0) {
        const uint8_t votes = set_count(flight->signatures);
        if (self->stage.nodes > 5 && to - from < self->need + 7)
            text_addf(&label, " %u/%u", votes, set_count(state_voters(self->state)));
        else text_addf(&label, " %s", figure_dots(votes, self->need).at);
    }

    /* A token that died at a cut leaves the scissors and their gap in sight, if it can. */
    const int cols = text_columns(label.at);
    for (int i = 1; message->dead && i <= cols; i++) {
        const int left = at.col - i, right = at.col + i;
        if (rune_at(self, at.row, left) == U'✂' && to - left - 2 >= cols) from = left + 2;
        if (rune_at(self, at.row, right) == U'✂' && right - 1 - from >= cols) to = right - 1;
    }
    const int col = to - from < cols ? from : clamp(at.col - cols / 2, from, to - cols);
    for (int i = col - 1; i <= col + cols; i++) {
        const uint32_t rune = rune_at(self, at.row, i);
        if (rune != 0 && !is_blank_or_line(rune)) return;
    }
    struct rect clip = self->rect;
    clip.cols = to;
    cells_text(self->cells, clip, at.row, col, message->style, label.at);
    if (self->d->projector && !message->dead && !heartbeat)
        enlarge(self, at.row, col, cols, message->style);
}

/* Who gets the room where labels meet: news before routine, then the one that has come further. */
static bool comes_first(const struct scene *self, const struct moving *later,
                        const struct moving *earlier) {
    if (later->routine != earlier->routine) return earlier->routine;
    if (later->permille == earlier->permille) return !self->programs;
    return later->permille > earlier->permille;
}

void scene_draw_messages(const struct scene *self) {
    static struct moving pool[MESSAGES_MAX + 1];
    struct moving *shown[MESSAGES_MAX + 1]; /* sorted; shown[count] is a spare */
    const struct view *view = self->view;
    int count = 0;
    for (int i = 0; i <= MESSAGES_MAX; i++) shown[i] = &pool[i];
    for (int i = 0, ended = view->end_count; i < ended + self->state->flight_count; i++) {
        const struct state_flight *flight =
            i < ended ? &view->end[i].flight : &self->state->flight[i - ended];
        struct moving *message = shown[count];
        if (!place_message(self, flight, i < ended ? view->end[i].reason : DROP_COUNT, message))
            continue;
        int at = count;
        for (; at > 0 && comes_first(self, message, shown[at - 1]); at--) shown[at] = shown[at - 1];
        shown[at] = message;
        if (count < MESSAGES_MAX) count++;
    }
    memset(text_span, 0, sizeof text_span);
    if (self->programs) {
        find_texts(self, self->stage.headline);
        find_texts(self, self->stage.story);
        find_texts(self, self->stage.events);
    }
    for (int i = count - 1; i >= 0; i--) draw_trail(self, shown[i]);
    for (int i = 0; i < count; i++) {
        if (self->programs) draw_type(self, shown[i]);
        else draw_token(self, shown[i]);
    }
}
