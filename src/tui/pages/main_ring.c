/* Main page: the links of the ring, and the messages that travel or die on the way.
 *
 * Tokens of the built-in election follow the ring.  Messages of programs do that only between
 * neighbours; the others go across the middle, behind the texts. */
#include "tui/pages/main_ring.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/reasons.h"
#include "trace/cuts.h"
#include "trace/state.h"
#include "tui/draw/cells.h"
#include "tui/draw/look.h"
#include "tui/draw/stage.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/model/speed.h"
#include "tui/pages/figure.h"
#include "tui/pages/scene.h"
#include "view/view.h"

enum {
    TRAIL_CELLS = 4,
    LINGER_US = 600000,   /* real time for which a dead message is shown */
    READABLE_US = 100000, /* real time; a faster message would only flicker */
};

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
    if (forward_ok == back_ok)
        return;

    const int blocked = forward_ok ? (edge + 2) % 4 : edge;
    cells_put(self->cells, self->rect, at.row - down[blocked], at.col - right[blocked],
              U"→↓←↑"[blocked], STYLE_CUT);
}

void main_ring_draw_links(const struct scene *self) {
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
        if (!forward_ok || !back_ok)
            draw_cut(self, place, forward_ok, back_ok);
    }
}

/* ---- where a message is ---- */

struct ring_message {
    bool routine, dead;
    enum style style;
    int at; /* index in the route */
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
        else
            stage_across(stage, from, to, out);
        return;
    }

    unsigned cut_forward = 0, cut_back = 0;
    for (uint8_t node = 0; node < stage->nodes; node++) {
        const uint8_t next = self->view->header.elect.next[node];
        if (!state_reaches(self->state, node, next))
            cut_forward |= 1u << scene_place(self, node);
        if (!state_reaches(self->state, next, node))
            cut_back |= 1u << scene_place(self, node);
    }

    struct stage_route back;
    stage_along(stage, from, to, true, cut_forward, out);
    stage_along(stage, from, to, false, cut_back, &back);
    const bool whole = out->first_cut < 0, back_whole = back.first_cut < 0;
    if (whole == back_whole ? back.links < out->links : back_whole)
        *out = back;
}

/* reason: why it was dropped, or DROP_COUNT while it is under way.  False: it is not shown. */
static bool place_message(const struct scene *self, const struct state_flight *flight,
                          enum drop_reason reason, struct ring_message *out) {
    const int64_t whole_us = flight->due_us - flight->sent_us;
    const int64_t gone_us = self->now_us - flight->sent_us;
    const int64_t hop_us = self->view->header.elect.timers.hop_us, speed = speed_now(self->d);
    const bool too_fast =
        !dashboard_time_is_stopped(self->d) && hop_us * 1000 / READABLE_US < speed;
    if (flight->from >= self->view->nodes || flight->to >= self->view->nodes)
        return false;
    if (flight->from == flight->to || (!self->programs && flight->message == MESSAGE_HOPACK))
        return false;
    if (gone_us < 0 || whole_us <= 0 || whole_us > INT64_MAX / 1000)
        return false;
    if (out->routine && too_fast)
        return false;

    /* Where it stops: at the receiver, before a cut, or half way. */
    const struct stage_route *route = &out->route;
    choose_route(self, flight, &out->route);
    const int end = route->count - 1;
    const bool cut_off =
        reason == DROP_PARTITION ||
        (reason == DROP_COUNT && !state_reaches(self->state, flight->from, flight->to));
    int stop = reason == DROP_LOSS || (cut_off && self->programs) ? end / 2 : end;
    if (cut_off && route->first_cut > 0)
        stop = route->first_cut - 1;

    const bool held = self->state->node[flight->to].stalled && gone_us >= whole_us;
    out->at = (int)(time_min(gone_us, whole_us) * end / whole_us);
    out->dead = out->at >= stop && (stop < end || reason != DROP_COUNT || held);
    if (out->routine)
        out->style = STYLE_DIM;
    else if (out->dead)
        out->style = STYLE_BAD;
    else if (!self->programs)
        out->style = look_of_token[flight->message].style;
    else
        out->style = look_of_status[self->status[flight->from]].style;

    if (!out->dead) {
        /* A token may arrive although both ways round are cut; it is hidden between the cuts. */
        return self->programs || stop < end || out->at < route->first_cut ||
               out->at > route->last_cut;
    }

    if (out->routine && reason == DROP_DOWN)
        return false; /* the panel says enough */
    out->at = stop;
    int64_t linger_us = LINGER_US / 1000 * speed;
    if (self->programs && !too_fast)
        linger_us = time_min(linger_us, 2 * hop_us);

    return gone_us - whole_us * stop / (end > 0 ? end : 1) < linger_us;
}

/* ---- how it looks ---- */

/* Are there only blanks, lines and trails in these cells, and in one more on each side?  Two texts
 * that touch would be read as one. */
static bool is_clear(const struct scene *self, int row, int col, int cols) {
    for (int i = col - 1; i <= col + cols; i++) {
        const uint32_t rune = cells_at(self->cells, self->rect, row, i);
        if (rune != ' ' && rune != U'·' && (rune < U'─' || rune >= U'▀'))
            return false;
    }
    return true;
}

/* On the ring a short heavy line; across the middle, dots back to the sender. */
static void draw_trail(const struct scene *self, const struct ring_message *message) {
    struct stage_cell last = message->route.cell[message->at];
    for (int i = message->at - 1; i >= 0; i--) {
        const struct stage_cell at = message->route.cell[i];
        if (at.edge != EDGE_NONE) {
            if (message->at - i > TRAIL_CELLS || !is_clear(self, at.row, at.col, 1))
                return;
            put(self, at, (at.corner ? U"┏┓┛┗" : U"━┃━┃")[at.edge], message->style);
        } else if (at.row != last.row || abs(at.col - last.col) >= 3) {
            last = at;
            if (cells_at(self->cells, self->rect, at.row, at.col) == ' ' &&
                is_clear(self, at.row, at.col - 1, 3))
                put(self, at, U'·', message->style);
        }
    }
}

/* Draws it as near to the message as there is room; false: there is none.  A dead one must not slip
 * past the scissors.  `large` makes it a solid block of up to three rows, for a projector. */
static bool draw_label(const struct scene *self, const struct ring_message *message,
                       const char *label, bool large) {
    const struct stage_cell at = message->route.cell[message->at];
    const int cols = text_columns(label), reach = cols / 2 + (message->dead ? 1 : 3);
    const int margin = self->programs; /* a token may touch a panel: it comes out of it */
    for (int i = 0; i <= 2 * reach; i++) {
        const int col = at.col - cols / 2 + (i % 2 == 0 ? i / 2 : -(i + 1) / 2);
        if (!is_clear(self, at.row, col, cols) ||
            stage_is_panel(&self->stage, at.row, col - margin) ||
            stage_is_panel(&self->stage, at.row, col + cols - 1 + margin))
            continue;

        for (int row = at.row - large; row <= at.row + large; row++) {
            if (!is_clear(self, row, col, cols))
                continue;

            const char *text =
                text_temp(large ? " %-*s " : "%-*s", cols, row == at.row ? label : "");
            const int width =
                cells_text(self->cells, self->rect, row, col - large, message->style, text);
            cells_mark(self->cells, self->rect, row, col - large, width, large);
        }

        return true;
    }

    return false;
}

/* A heartbeat was sent by a leader, even if that has died since; a request for votes stays one. */
static bool is_heartbeat(const struct scene *self, const struct state_flight *flight) {
    if (self->programs || flight->message != MESSAGE_HEARTBEAT)
        return false;
    const struct state_node *origin = &self->state->node[flight->origin];
    return state_leads(self->state, flight->origin, self->now_us) ||
           (origin->role != ROLE_CANDIDATE && origin->leased_us != TIME_PAST &&
            flight->left_us >= origin->leased_us);
}

/* A token, "◉ B ●●○", or the type of a program's message; without room for that, only its glyph.
 * Nothing is drawn unless it is as `routine` as asked for. */
static void draw_message(const struct scene *self, const struct state_flight *flight,
                         enum drop_reason reason, bool routine) {
    static struct ring_message message;
    message.routine = self->programs &&
                      (flight->routine ||
                       view_is_routine(self->view, flight->from, flight->word, flight->sent_us));
    if (message.routine != routine || !place_message(self, flight, reason, &message))
        return;

    const bool heartbeat = is_heartbeat(self, flight), news = !routine && !message.dead;
    const uint8_t votes = set_count(flight->votes);
    const char *glyph = self->programs ? "•" : look_of_token[flight->message].glyph;
    if (heartbeat)
        glyph = "♥";
    if (message.dead)
        glyph = "✗";
    if (news)
        draw_trail(self, &message);

    const bool large = self->d->projector && news && !heartbeat;
    const char *label = self->programs
                            ? text_temp("%s%.14s", message.dead ? "✗ " : "", flight->word)
                            : text_temp("%s %s", glyph, node_name(flight->origin));
    if (!self->programs && flight->message == MESSAGE_HEARTBEAT && self->need > 0) {
        const char *dots = text_temp("%s %s", label, figure_dots(votes, self->need).data);
        const char *digits =
            text_temp("%s %u/%u", label, votes, set_count(state_voters(self->state)));
        if (draw_label(self, &message, dots, large) || draw_label(self, &message, digits, large))
            return;
    }

    if (!draw_label(self, &message, label, large))
        draw_label(self, &message, glyph, false);
}

/* Who gets the room where labels meet: news before routine; then the oldest that still travels,
 * then the last that died. */
void main_ring_draw_messages(const struct scene *self) {
    const struct view *view = self->view;
    for (int routine = 0; routine <= 1; routine++) {
        for (int i = 0; i < self->state->flight_count; i++)
            draw_message(self, &self->state->flight[i], DROP_COUNT, routine);
        for (int i = view->end_count; i-- > 0;)
            draw_message(self, &view->end[i].flight, view->end[i].reason, routine);
    }
}
