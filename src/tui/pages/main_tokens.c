/* Main page: messages on their way round the ring, and where they die. */
#include <string.h>

#include "tui/draw/draw.h"
#include "tui/pages/scene.h"

enum { TRAIL_CELLS = 4, TOKENS_MAX = STATE_FLIGHTS_MAX + VIEW_ENDS_MAX };

/* ---- the way it takes ------------------------------------------------------------------ */

struct route {
    struct stage_way way;
    int first_cut, last_cut; /* cells of the way that scissors stand on; -1: none */
    int steps;               /* from node to node */
};

/* Along the ring, from neighbour to neighbour. */
static void route_of(const struct scene *self, uint8_t from, uint8_t to, bool clockwise,
                     struct route *out) {
    const uint8_t nodes = self->view->nodes, *next = self->view->header.elect.next;
    uint8_t before[NODES_MAX];
    for (uint8_t node = 0; node < nodes; node++) before[next[node]] = node;
    stage_way(&self->stage, scene_place(self, from), scene_place(self, to), clockwise, &out->way);
    out->first_cut = out->last_cut = -1;
    out->steps = 0;
    for (uint8_t at = from, then; at != to; at = then, out->steps++) {
        then = clockwise ? next[at] : before[at];
        if (state_reaches(self->view->state, at, then)) continue;
        const int cut = stage_cut_cell(&self->stage, scene_place(self, clockwise ? at : then));
        for (int i = 0; i < out->way.count; i++) {
            if (out->way.cell[i] != cut) continue;
            if (out->first_cut < 0) out->first_cut = i;
            out->last_cut = i;
        }
    }
}

/* The way that crosses no cut, else the shorter, else clockwise. */
static void choose_route(const struct scene *self, const struct state_flight *flight,
                         struct route *out) {
    static struct route back;
    route_of(self, flight->from, flight->to, true, out);
    route_of(self, flight->from, flight->to, false, &back);
    const bool whole = out->first_cut < 0, back_whole = back.first_cut < 0;
    if (whole == back_whole ? back.steps < out->steps : back_whole) *out = back;
}

/* ---- where it is ------------------------------------------------------------------------- */

struct token {
    struct state_flight flight;
    bool died;
    int at, progress; /* cell of the way; of a thousand */
    struct route route;
};

/* From what becomes of it, where it gets to; the way's last cell if nothing stops it. */
static int stop_of(const struct scene *self, const struct route *route,
                   const struct state_flight *flight, enum drop_reason reason) {
    const int end = route->way.count - 1;
    const bool passes =
        reason == DROP_COUNT && state_reaches(self->view->state, flight->from, flight->to);
    if (reason == DROP_LOSS) return end / 2;
    if (passes || (reason != DROP_COUNT && reason != DROP_PARTITION)) return end;
    return route->first_cut > 0 ? route->first_cut - 1 : end;
}

/* reason DROP_COUNT: it is still under way.  False: it is not seen (any more). */
static bool place_token(const struct scene *self, const struct state_flight *flight,
                        enum drop_reason reason, struct token *out) {
    const uint8_t nodes = self->view->nodes;
    if (flight->message == MESSAGE_HOPACK || flight->from >= nodes || flight->to >= nodes) {
        return false;
    }
    if (flight->from == flight->to || self->now_us < flight->sent_us) return false;
    choose_route(self, flight, &out->route);
    const struct route *route = &out->route;
    const int end = route->way.count - 1, stop = stop_of(self, route, flight, reason);
    const int64_t whole_us = flight->due_us - flight->sent_us;
    const int64_t gone_us = self->now_us - flight->sent_us;
    if (end < 0 || whole_us <= 0 || whole_us > INT64_MAX / STAGE_PATH_MAX) return false;
    out->flight = *flight;
    out->at = gone_us < whole_us ? (int)(gone_us * end / whole_us) : end;
    out->progress = (int)(gone_us < whole_us ? gone_us * 1000 / whole_us : 1000);
    const struct state_node *receiver = &self->view->state->node[flight->to];
    const bool held = receiver->stalled && gone_us >= whole_us; /* until it wakes */
    out->died = out->at >= stop && (stop < end || reason != DROP_COUNT || held);
    if (out->died) {
        const int64_t stopped_us = flight->sent_us + whole_us * stop / (end > 0 ? end : 1);
        out->at = stop;
        out->progress = 0; /* what still travels matters more */
        return self->now_us - stopped_us < self->glance_us;
    }
    /* both ways are cut, and yet it arrives: nobody can see how */
    return route->first_cut < 0 || stop < end || out->at < route->first_cut ||
           out->at > route->last_cut;
}

/* ---- how it looks ---------------------------------------------------------------------------- */

/* Sent by a leader, and not by whoever became one, or died, while it was under way. */
static bool is_heartbeat(const struct scene *self, const struct state_flight *flight) {
    const struct state *state = self->view->state;
    const struct state_node *origin = &state->node[flight->origin];
    if (flight->message != MESSAGE_LEADER) return false;
    if (state_leads(state, flight->origin, self->now_us)) return true;
    return origin->role != ROLE_ELECTED && origin->leased_us != TIME_PAST &&
           flight->left_us >= origin->leased_us;
}

static void label_of(const struct scene *self, const struct token *token, bool brief,
                     struct text *out) {
    const struct state_flight *flight = &token->flight;
    const bool asks = flight->message == MESSAGE_LEADER;
    const uint8_t votes = set_count(flight->signatures);
    const char *sign = flight->message == MESSAGE_RELEASE ? "○" : "◇";
    if (asks) sign = is_heartbeat(self, flight) ? "♥" : "◉";
    text_add(out, token->died ? "✗" : sign);
    text_addf(out, " %s", node_name(flight->origin));
    if (!asks || self->need == 0) return;
    text_add_char(out, ' ');
    if (brief) text_addf(out, "%u/%u", votes, set_count(state_voters(self->view->state)));
    else add_votes(out, votes, self->need);
}

/* The columns of this row between which nothing stands. */
static void free_columns(const struct scene *self, struct stage_cell at, int *from, int *to) {
    *from = 0;
    *to = self->rect.cols;
    for (int i = 0; i < self->stage.nodes; i++) {
        const struct rect panel = self->stage.panel[i];
        if (at.row < panel.row || at.row >= panel.row + panel.rows) continue;
        if (panel.col + panel.cols <= at.col && panel.col + panel.cols > *from) {
            *from = panel.col + panel.cols;
        }
        if (panel.col > at.col && panel.col < *to) *to = panel.col;
    }
}

/* What has died at a cut leaves the scissors in sight, if there is room beside them. */
static void keep_off_cut(const struct scene *self, struct stage_cell at, int cols,
                         const struct cells *cells, int *from, int *to) {
    for (int off = 1; off <= cols; off++) {
        const int left = at.col - off, right = at.col + off; /* and a hole on either side */
        if (cells_at(cells, self->rect, at.row, left) == 0x2702 && *to - left - 2 >= cols) {
            *from = left + 2;
        }
        if (cells_at(cells, self->rect, at.row, right) == 0x2702 && right - 1 - *from >= cols) {
            *to = right - 1;
        }
    }
}

static void draw_trail(const struct scene *self, const struct token *token, struct cells *cells) {
    const enum style style = scene_token_style(&token->flight);
    if (token->died) return;
    for (int i = 1; i <= TRAIL_CELLS && token->at - i >= 0; i++) {
        const int cell = token->route.way.cell[token->at - i];
        const struct stage_cell at = self->stage.path[cell];
        if (cells_at(cells, self->rect, at.row, at.col) == 0x2702) return;
        cells_put(cells, self->rect, at.row, at.col, stage_rune(&self->stage, cell, true), style);
    }
}

/* Lines may be covered, and scissors; another label would be cut in two. */
static bool is_covered(const struct scene *self, int row, int col, int cols,
                       const struct cells *cells) {
    for (int i = -1; i <= cols; i++) {
        const uint32_t rune = cells_at(cells, self->rect, row, col + i);
        const bool line = rune >= 0x2500 && rune < 0x2580;
        if (rune != 0 && rune != ' ' && rune != 0x2702 && !line) return true;
    }
    return false;
}

static void draw_token(const struct scene *self, const struct token *token, struct cells *cells) {
    const struct stage_cell at = self->stage.path[token->route.way.cell[token->at]];
    const enum style style = token->died ? STYLE_BAD : scene_token_style(&token->flight);
    int from, to;
    free_columns(self, at, &from, &to);
    struct text text = text_local(48);
    label_of(self, token, false, &text);
    if (self->stage.nodes > 5 && to - from < self->need + 7) {
        text = text_in(text.at, text.bytes);
        label_of(self, token, true, &text);
    }
    const int cols = cells_width(text.at);
    if (token->died) keep_off_cut(self, at, cols, cells, &from, &to);
    int col = at.col - cols / 2;
    if (col + cols > to) col = to - cols;
    if (col < from) col = from;
    if (is_covered(self, at.row, col, cols, cells)) return;
    const struct rect clip = { self->rect.row, self->rect.col + from, self->rect.rows, to - from };
    (void)cells_text(cells, clip, at.row, col - from, style, text.at);
    if (!token->died && !is_heartbeat(self, &token->flight))
        scene_enlarge(self, (struct rect){ at.row, col, 1, cols }, style, cells);
}

/* ---- all of them ----------------------------------------------------------------------------- */

/* Whoever is further on its way comes first, then the newest: where labels meet, the others are
 * behind it. */
static void add_token(struct token *tokens, int *count, const struct token *token) {
    int at = (*count)++;
    for (; at > 0 && tokens[at - 1].progress <= token->progress; at--) tokens[at] = tokens[at - 1];
    tokens[at] = *token;
}

void tokens_draw(const struct scene *self, struct cells *cells) {
    enum { SHOWN_MAX = 24 };
    static struct token tokens[SHOWN_MAX], token;
    const struct state *state = self->view->state;
    int count = 0;
    for (int i = view_end_count(self->view); i-- > 0 && count < SHOWN_MAX;) {
        const struct view_end *end = view_end_at(self->view, i);
        if (place_token(self, &end->flight, end->reason, &token)) add_token(tokens, &count, &token);
    }
    for (int i = 0; i < state->flight_count && count < SHOWN_MAX; i++) {
        if (place_token(self, &state->flight[i], DROP_COUNT, &token)) {
            add_token(tokens, &count, &token);
        }
    }
    for (int i = 0; i < count; i++) draw_trail(self, &tokens[i], cells);
    for (int i = 0; i < count; i++) draw_token(self, &tokens[i], cells);
}
