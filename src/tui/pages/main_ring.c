/* Draws the links of the ring on the main page, and animates the messages.
 *
 * Messages of the built-in election follow the ring.  Messages of node programs do so only between
 * neighbours; the others cross the middle, behind the text.
 */
#include "tui/pages/main_ring.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/describe/view.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "tui/draw/cells.h"
#include "tui/draw/appearance.h"
#include "tui/draw/ring_layout.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/speed.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/scene.h"

enum {
    TRAIL_CELLS = 4,
    LINGER_US = 600000,   /* real time for which a dropped message stays visible */
    READABLE_US = 100000, /* real time; a faster message would only flicker */
};

static void put(const struct scene *self, struct ring_layout_cell at, uint32_t rune,
                enum style style) {
    cells_put(self->cells, self->rect, at.row, at.col, rune, style);
}

/* ---- links ---- */

/* Draws the cut symbol on the link that starts at `place`.  forward_ok and back_ok say whether it
 * still works clockwise and anticlockwise; for a one-way cut, an arrow shows the blocked
 * direction. */
static void draw_cut(const struct scene *self, int place, bool forward_ok, bool back_ok,
                     bool is_held) {
    static const int down[] = { 0, 1, 0, -1 }, right[] = { 1, 0, -1, 0 }; /* by edge */
    const struct ring_layout *layout = &self->layout;
    const int cut = layout->cut_index[place];
    const struct ring_layout_cell at = layout->path[cut];

    /* A corner counts as the end of the edge before it.  Cells are tall, so a vertical gap has
     * fewer of them. */
    const int edge = at.is_corner ? (at.edge + 3) % 4 : at.edge;
    const int gap = down[edge] != 0 && !at.is_corner ? 1 : 2;

    for (int i = cut - gap; i <= cut + gap; i++) {
        if (i >= layout->link_start[place] && i < layout->link_start[place + 1])
            put(self, layout->path[i], ' ', STYLE_LINK);
    }

    put(self, at, is_held ? U'‖' : U'✂', is_held ? STYLE_PAUSED : STYLE_CUT);
    if (forward_ok == back_ok)
        return;

    /* Edge e runs clockwise in direction e, and e + 2 is the opposite.  The arrow goes one cell
     * before the scissors, and points at them. */
    const int blocked = forward_ok ? (edge + 2) % 4 : edge;
    cells_put(self->cells, self->rect, at.row - down[blocked], at.col - right[blocked],
              U"→↓←↑"[blocked], STYLE_CUT);
}

void main_ring_draw_links(const struct scene *self) {
    const struct ring_layout *layout = &self->layout;
    for (uint8_t node = 0; node < self->view->node_count; node++) {
        const uint8_t next = self->view->header.cluster.next[node];
        const int place = scene_place(self, node);

        /* The state has the actual cuts; self->cuts is the dialog's preview. */
        const bool forward_ok = state_reaches(self->state, node, next);
        const bool back_ok = state_reaches(self->state, next, node);
        const bool changes = forward_ok != cuts_can_reach(&self->cuts, node, next) ||
                             back_ok != cuts_can_reach(&self->cuts, next, node);

        for (int i = layout->link_start[place]; i < layout->link_start[place + 1]; i++) {
            const struct ring_layout_cell at = layout->path[i];
            const uint32_t straight = (changes ? U"╌┊╌┊" : U"─│─│")[at.edge];
            put(self, at, at.is_corner ? U"╭╮╯╰"[at.edge] : straight,
                changes ? STYLE_KEY : STYLE_LINK);
        }

        /* A link that holds messages instead of losing them gets a pause symbol. */
        const bool is_held = (forward_ok || cuts_is_held(&self->state->cuts, node, next)) &&
                             (back_ok || cuts_is_held(&self->state->cuts, next, node));

        if (changes)
            put(self, layout->path[layout->cut_index[place]], '?', STYLE_KEY);
        else if (!forward_ok || !back_ok)
            draw_cut(self, place, forward_ok, back_ok, is_held);
    }
}

/* ---- message positions ---- */

struct ring_message {
    bool is_routine, is_dropped;
    bool is_discarded; /* dropped by the receiver, which is not a fault */
    enum style style;
    int at; /* index in the route */
    struct ring_layout_route route;
};

/* Chooses a message's route.  In the built-in election, a message goes round the ring.  It prefers
 * the direction without a cut, then the shorter direction, then clockwise. */
static void choose_route(const struct scene *self, const struct state_message *flight,
                         struct ring_layout_route *out) {
    const struct ring_layout *layout = &self->layout;
    const int from = scene_place(self, flight->from), to = scene_place(self, flight->to);
    /* For programs, treat every link as cut, so that place_message() knows where a blocked message
     * meets the symbol. */
    if (self->runs_programs) {
        const unsigned all_links = ~0u;
        const bool clockwise = (from + 1) % layout->nodes == to;
        if (clockwise || (to + 1) % layout->nodes == from)
            ring_layout_route_along(layout, from, to,
                                    clockwise ? RING_LAYOUT_CLOCKWISE : RING_LAYOUT_ANTICLOCKWISE,
                                    all_links, out);
        else
            ring_layout_route_direct(layout, from, to, out);
        return;
    }

    /* A bit for the link from each place, set if it is cut in that direction. */
    unsigned cut_forward = 0, cut_back = 0;
    for (uint8_t node = 0; node < layout->nodes; node++) {
        const uint8_t next = self->view->header.cluster.next[node];
        if (!state_reaches(self->state, node, next))
            cut_forward |= 1u << scene_place(self, node);
        if (!state_reaches(self->state, next, node))
            cut_back |= 1u << scene_place(self, node);
    }

    struct ring_layout_route back;
    ring_layout_route_along(layout, from, to, RING_LAYOUT_CLOCKWISE, cut_forward, out);
    ring_layout_route_along(layout, from, to, RING_LAYOUT_ANTICLOCKWISE, cut_back, &back);
    const bool is_intact = out->first_cut < 0;
    const bool is_back_intact = back.first_cut < 0;
    if (is_intact == is_back_intact ? back.link_count < out->link_count : is_back_intact)
        *out = back;
}

/* Returns true if an earlier message is still on the same link. */
static bool is_behind_another(const struct state *state, const struct state_message *flight) {
    for (int i = 0; i < state->in_flight_count; i++) {
        const struct state_message *other = &state->in_flight[i];
        if (other->from == flight->from && other->to == flight->to && other->id < flight->id)
            return true;
    }

    return false;
}

/* Returns true if the cell lies on a link of the ring that loses messages in both directions. */
static bool is_on_cut_link(const struct scene *self, struct ring_layout_cell at) {
    const struct ring_layout *layout = &self->layout;
    for (uint8_t node = 0; node < layout->nodes; node++) {
        const uint8_t next = self->view->header.cluster.next[node];
        const int place = scene_place(self, node);
        const struct ring_layout_cell symbol = layout->path[layout->cut_index[place]];
        if (state_reaches(self->state, node, next) || state_reaches(self->state, next, node) ||
            cells_get_rune(self->cells, self->rect, symbol.row, symbol.col) != U'✂')
            continue;

        for (int i = layout->link_start[place]; i < layout->link_start[place + 1]; i++) {
            if (layout->path[i].row == at.row && layout->path[i].col == at.col)
                return true;
        }
    }

    return false;
}

/* Computes a message's position, dropped state and style.  `reason` is the drop reason, or
 * DROP_COUNT if it was not dropped.  out->is_routine must be set.  Returns false if the message is
 * not shown. */
static bool place_message(const struct scene *self, const struct state_message *flight,
                          enum drop_reason reason, struct ring_message *out) {
    const int64_t transit_us = flight->due_us - flight->sent_us;
    const int64_t elapsed_us = self->now_us - flight->sent_us;
    const int64_t hop_us = self->view->header.cluster.timers.hop_us,
                  speed = speed_current_permille(self->d);
    /* A hop takes less than READABLE_US of real time. */
    const bool too_fast =
        !dashboard_time_is_stopped(self->d) && hop_us * 1000 / READABLE_US < speed;
    /* Skip messages with an endpoint outside the ring, messages to the sender itself, and hop
     * acknowledgements. */
    if (flight->from >= self->view->node_count || flight->to >= self->view->node_count)
        return false;
    if (flight->from == flight->to ||
        (!self->runs_programs && flight->message == MESSAGE_ACKNOWLEDGEMENT))
        return false;

    /* Skip unsent messages, and times that would overflow below. */
    if (elapsed_us < 0 || transit_us <= 0 || transit_us > INT64_MAX / 1000)
        return false;
    if (out->is_routine && too_fast)
        return false;

    const struct ring_layout_route *route = &out->route;
    choose_route(self, flight, &out->route);
    const int end = route->cell_count - 1;
    /* Dropped at a cut, or still travelling towards one.  On a held link it only waits. */
    const bool is_blocked =
        reason == DROP_PARTITION ||
        (reason == DROP_COUNT && !state_reaches(self->state, flight->from, flight->to));
    const bool waits =
        reason == DROP_COUNT && cuts_is_held(&self->state->cuts, flight->from, flight->to);
    if (is_blocked && !waits && route->first_cut >= 0)
        return false; /* the scissors already show that nothing passes */

    /* The message stops at the receiver, before a held link's symbol, or halfway if its route has
     * no such symbol. */
    int stop = reason == DROP_LOSS || (is_blocked && self->runs_programs) ? end / 2 : end;
    if (is_blocked && route->first_cut > 0)
        stop = route->first_cut - 1;

    /* Show it as dropped if it stops short of the receiver, was dropped, or the receiver is
     * paused. */
    const bool held = self->state->node[flight->to].paused && elapsed_us >= transit_us;
    out->at = (int)(time_min(elapsed_us, transit_us) * end / transit_us);
    if (waits && out->at >= stop) {
        if (is_behind_another(self->state, flight))
            return false; /* draw only the first waiting message */
        out->at = stop;
    }

    out->is_dropped = !waits && out->at >= stop && (stop < end || reason != DROP_COUNT || held);
    out->is_discarded = out->is_dropped && reason != DROP_COUNT && drop_table[reason].arrived;
    if (out->is_routine || out->is_discarded)
        out->style = STYLE_DIM;
    else if (out->is_dropped)
        out->style = STYLE_BAD;
    else if (!self->runs_programs)
        out->style = appearance_of_message[flight->message].style;
    else
        out->style = appearance_of_status[self->status[flight->from]].style;

    if (!out->is_dropped) {
        /* A message may arrive although both ways round are cut; hide it between the cuts.  That
         * does not apply to programs, whose cuts are hypothetical (see choose_route()), or to a
         * message that stops short.  Without a cut, last_cut is -1 and the last test is true. */
        return self->runs_programs || stop < end || out->at < route->first_cut ||
               out->at > route->last_cut;
    }

    if (out->is_routine && reason == DROP_DOWN)
        return false; /* the panel already shows that the node is down */
    out->at = stop;
    /* Convert to cluster time.  A program's dropped message stays for at most two hops, unless that
     * is too short to see. */
    int64_t linger_us = LINGER_US / 1000 * speed;
    if (self->runs_programs && !too_fast)
        linger_us = time_min(linger_us, 2 * hop_us);

    /* The time since it reached its stop. */
    return elapsed_us - transit_us * stop / (end > 0 ? end : 1) < linger_us;
}

/* ---- drawing ---- */

/* Returns true if `cols` cells from `col`, plus one on each side, hold only blanks, box-drawing
 * characters and trails.  The margin keeps labels from running together. */
static bool is_clear(const struct scene *self, int row, int col, int cols) {
    for (int i = col - 1; i <= col + cols; i++) {
        /* Outside the scene this is 0, which is not clear.  Box drawing ends just before '▀'. */
        const uint32_t rune = cells_get_rune(self->cells, self->rect, row, i);
        if (rune != ' ' && rune != U'·' && (rune < U'─' || rune >= U'▀'))
            return false;
    }
    return true;
}

/* Draws the trail behind a message: on the ring a short heavy line; across the middle, spaced
 * dots back to the sender.  It never covers text. */
static void draw_trail(const struct scene *self, const struct ring_message *message) {
    struct ring_layout_cell last = message->route.cell[message->at];
    for (int i = message->at - 1; i >= 0; i--) {
        const struct ring_layout_cell at = message->route.cell[i];
        /* Off the ring a dot goes into each new row, or else into every third column, with two
         * clear cells on each side. */
        if (at.edge != EDGE_NONE) {
            if (message->at - i > TRAIL_CELLS || !is_clear(self, at.row, at.col, 1))
                return;
            put(self, at, (at.is_corner ? U"┏┓┛┗" : U"━┃━┃")[at.edge], message->style);
        } else if (at.row != last.row || abs(at.col - last.col) >= 3) {
            last = at;
            if (cells_get_rune(self->cells, self->rect, at.row, at.col) == ' ' &&
                is_clear(self, at.row, at.col - 1, 3))
                put(self, at, U'·', message->style);
        }
    }
}

/* Draws the label in the nearest free place, alternating left and right.  Returns false if there is
 * none.  A dropped message's label moves less, so that it stays before the cut. */
static bool draw_label(const struct scene *self, const struct ring_message *message,
                       const char *label) {
    const struct ring_layout_cell at = message->route.cell[message->at];
    /* The label is centred on the message, and may move `reach` columns to either side. */
    const int cols = text_columns(label), reach = cols / 2 + (message->is_dropped ? 1 : 3);
    const int margin = self->runs_programs; /* a built-in message may touch the panel it leaves */
    for (int i = 0; i <= 2 * reach; i++) {
        /* The offsets from the centre are 0, -1, 1, -2, 2 and so on.  Neither end of the label
         * may lie on a node's panel, which is drawn later and would cover it. */
        const int col = at.col - cols / 2 + (i % 2 == 0 ? i / 2 : -(i + 1) / 2);
        if (!is_clear(self, at.row, col, cols) ||
            ring_layout_is_in_panel(&self->layout, at.row, col - margin) ||
            ring_layout_is_in_panel(&self->layout, at.row, col + cols - 1 + margin))
            continue;

        cells_put_text(self->cells, self->rect, at.row, col, message->style, label);
        return true;
    }

    return false;
}

/* Draws a message with the longest label that fits: "◉ B ●●○" (origin and votes), a program's
 * message type, or just the glyph.  `reason` is as for place_message().  Draws only routine or only
 * other messages, according to `routine`. */
static void draw_message(const struct scene *self, const struct state_message *flight,
                         enum drop_reason reason, bool routine) {
    struct ring_message message;
    message.is_routine =
        self->runs_programs &&
        (flight->routine ||
         view_is_routine_message(self->view, flight->from, flight->type, flight->sent_us));
    if (message.is_routine != routine || !place_message(self, flight, reason, &message) ||
        is_on_cut_link(self, message.route.cell[message.at]))
        return;

    const bool is_notable = !routine && !message.is_dropped;
    const uint8_t votes = set_count(flight->votes);
    const char *glyph = self->runs_programs ? "•" : appearance_of_message[flight->message].glyph;
    if (flight->is_leader_heartbeat && !self->runs_programs)
        glyph = "♥";
    if (lesson_hides(self->d, glyph))
        return;
    if (message.is_dropped)
        glyph = message.is_discarded ? "∅" : "✗";
    if (is_notable)
        draw_trail(self, &message);

    /* A program's message type is truncated to 14 columns. */
    const char *label = self->runs_programs ? text_temp("%s%s", message.is_dropped ? "✗ " : "",
                                                        text_excerpt(flight->type, 14))
                                            : text_temp("%s %s", glyph, node_name(flight->origin));
    /* A heartbeat collects votes on its way round.  Show one dot per needed vote, or a count if the
     * dots do not fit. */
    if (!self->runs_programs && flight->message == MESSAGE_HEARTBEAT && self->votes_needed > 0) {
        const char *dots =
            text_temp("%s %s", label, panel_format_vote_dots(votes, self->votes_needed).data);
        const char *digits =
            text_temp("%s %u/%u", label, votes, set_count(state_voters(self->state)));
        if (draw_label(self, &message, dots) || draw_label(self, &message, digits))
            return;
    }

    if (!draw_label(self, &message, label))
        draw_label(self, &message, glyph);
}

void main_ring_draw_messages(const struct scene *self) {
    /* The first label drawn wins a collision.  So draw notable messages before routine ones, and
     * those in flight (oldest first) before dropped ones (newest first). */
    const struct view *view = self->view;
    for (int routine = 0; routine <= 1; routine++) {
        for (int i = 0; i < self->state->in_flight_count; i++)
            draw_message(self, &self->state->in_flight[i], DROP_COUNT, routine);
        for (int i = view->drop_count; i-- > 0;)
            draw_message(self, &view->drops[i].message, view->drops[i].reason, routine);
    }
}
