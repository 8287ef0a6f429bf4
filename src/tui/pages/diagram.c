#include "tui/pages/diagram.h"

enum {
    SCAN_MAX = 20000, /* events that one search looks at */
    BELOW_MAX = 2000, /* events below the window that are searched for arrivals */
};

/* ---- messages -------------------------------------------------------------------------------- */

static struct arrow arrow_of(const struct event *send, size_t number) {
    struct arrow arrow = { .sent = { .id = send->id,
                                     .number = number,
                                     .from = send->from,
                                     .to = send->to,
                                     .origin = send->origin,
                                     .message = send->message,
                                     .routine = send->routine,
                                     .term = send->term,
                                     .signatures = send->signatures,
                                     .sent_us = send->t_us } };
    memcpy(arrow.sent.word, send->word, sizeof arrow.sent.word);
    return arrow;
}

/* If the event is the DELIVER or DROP of one of these, ends that one and returns it. */
static struct arrow *end_arrow(struct arrow *arrows, int count, const struct event *event) {
    if (event->kind != EVENT_DELIVER && event->kind != EVENT_DROP) return NULL;
    while (count > 0 && arrows[count - 1].sent.id != event->id) count--;
    if (count == 0) return NULL;
    struct arrow *arrow = &arrows[count - 1];
    if (event->kind == EVENT_DELIVER) {
        arrow->end_us = event->t_us;
        arrow->fate = FATE_ARRIVED;
    } else if (arrow->fate != FATE_LOST) { /* a second DROP only says that its sender gave up */
        if (arrow->fate != FATE_ARRIVED) arrow->end_us = event->t_us;
        arrow->fate = drop_table[event->reason].arrived ? FATE_DISCARDED : FATE_LOST;
        arrow->reason = event->reason;
    }
    return arrow;
}

/* ---- the window ------------------------------------------------------------------------------ */

static void add_arrow(struct diagram *self, struct arrow arrow) {
    if ((arrow.sent.message == MESSAGE_HOPACK || arrow.sent.routine) && !self->acks) return;
    if (self->arrow_count == DIAGRAM_ITEMS_MAX) self->crowded = true;
    else self->arrow[self->arrow_count++] = arrow;
}

/* state: before the event */
static void add_event(struct diagram *self, const struct state *state, const struct event *event,
                      size_t number) {
    uint8_t node = event->node < state->elect.nodes ? event->node : NODE_NONE;
    switch ((int)event->kind) {
    case EVENT_SEND: add_arrow(self, arrow_of(event, number)); return;
    case EVENT_DELIVER:
    case EVENT_DROP: end_arrow(self->arrow, self->arrow_count, event); return;
    case EVENT_FOLLOW:
    case EVENT_ALARM:
    case EVENT_READY:
    case EVENT_CONFIRM:
    case EVENT_READ:
    case EVENT_STORE:
    case EVENT_DUTY:
    case EVENT_WRITE:
    case EVENT_LIST:
    case EVENT_CLOCK: return;
    case EVENT_COMMAND:
    case EVENT_VIOLATION:
    case EVENT_EXPECT: node = NODE_NONE; break;
    default: break;
    }
    if (event->kind == EVENT_EXPECT && event->met) return;
    const bool renews = node != NODE_NONE && state->node[node].led;
    if (self->mark_count == DIAGRAM_ITEMS_MAX) self->crowded = true;
    else
        self->mark[self->mark_count++] =
            (struct diagram_mark){ number, event->t_us, node, event->kind, event->role, renews };
}

/* Rows from `row` on that end by t_us show this state.  Returns the first that does not. */
static int fill_rows(struct diagram *self, const struct state *state, int row, int64_t t_us) {
    for (; row < self->rows && self->top_us + (row + 1) * self->row_us <= t_us; row++) {
        const int64_t at_us = time_min(self->top_us + (row + 1) * self->row_us - 1, self->now_us);
        for (uint8_t i = 0; i < state->elect.nodes; i++) {
            self->cell[i][row].status = state_status(state, i, at_us);
            self->cell[i][row].promised = state->node[i].live && at_us < state->node[i].promise_us;
        }
    }
    return row;
}

void diagram_fill(struct diagram *self, const struct history *history, size_t end,
                  struct moment *cache) {
    static struct state state;
    struct event event;
    const int64_t bottom_us = self->top_us + self->rows * self->row_us;
    REQUIRE(self->row_us > 0 && self->rows <= DIAGRAM_ROWS_MAX && end <= history->count);
    size_t at = history_until(history, self->top_us - 1);
    if (at > end) at = end;
    state = *history_view(history, cache, at)->state;
    self->arrow_count = self->mark_count = 0;
    self->crowded = false;
    for (int i = 0; i < state.flight_count; i++)
        add_arrow(self, (struct arrow){ .sent = state.flight[i] });
    int row = 0;
    for (; at < end && history_get(history, at, &event)->t_us < bottom_us; at++) {
        row = fill_rows(self, &state, row, event.t_us);
        add_event(self, &state, &event, at);
        state_event(&state, &event);
    }
    fill_rows(self, &state, row, bottom_us);

    /* messages that have not ended yet end below the window, or are still under way */
    bool pending = false;
    for (int i = 0; i < self->arrow_count; i++) pending |= self->arrow[i].fate == FATE_UNDER_WAY;
    for (const size_t from = at; pending && at < end && at < from + BELOW_MAX; at++)
        end_arrow(self->arrow, self->arrow_count, history_get(history, at, &event));
    for (struct arrow *arrow = self->arrow; arrow < self->arrow + self->arrow_count; arrow++) {
        if (arrow->fate != FATE_UNDER_WAY) continue;
        arrow->end_us = time_max(arrow->sent.sent_us + state.elect.timers.hop_us, self->now_us + 1);
    }
}

/* ---- picking --------------------------------------------------------------------------------- */

/* A message is picked where it is sent, and again where it is dropped. */
static bool is_on_lane(const struct event *event, uint8_t node, bool acks) {
    switch ((int)event->kind) {
    case EVENT_DELIVER:
    case EVENT_DUTY:
    case EVENT_WRITE:
    case EVENT_CONFIRM:
    case EVENT_ALARM:
    case EVENT_CLOCK:
    case EVENT_LOG: return false;
    case EVENT_COMMAND:
    case EVENT_EXPECT:
    case EVENT_VIOLATION:
    case EVENT_LIST: return true;
    case EVENT_SEND:
    case EVENT_DROP:
        if ((event->message == MESSAGE_HOPACK || event->routine) && !acks) return false;
        if (event->kind == EVENT_DROP && drop_table[event->reason].arrived) break;
        return event->from == node;
    default: break;
    }
    return event->node == node;
}

bool diagram_step(const struct history *history, size_t end, uint8_t node, bool acks, bool forward,
                  size_t *number) {
    /* the active list matters only where the quorum is counted by it */
    const bool lists = history_newest(history)->header.elect.policy == QUORUM_ACTIVE;
    struct event event;
    size_t at = *number;
    for (int looked = 0; looked < SCAN_MAX; looked++) {
        if (forward ? at + 1 >= end : at <= history->first || at > end) break;
        at = forward ? at + 1 : at - 1;
        history_get(history, at, &event);
        if (!is_on_lane(&event, node, acks) || (event.kind == EVENT_LIST && !lists)) continue;
        *number = at;
        return true;
    }
    return false;
}

/* ---- the route of a token -------------------------------------------------------------------- */

/* All that SEND, DELIVER and DROP have in common. */
static bool same_kind(const struct event *a, const struct event *b) {
    return a->message == b->message && a->origin == b->origin && a->term == b->term;
}

/* Heartbeats of one term differ in when they left home.  Candidacies of one node do not differ at
 * all: only its STANDs separate them. */
static bool sends_token(const struct event *event, const struct event *token) {
    return event->kind == EVENT_SEND && same_kind(event, token) &&
           (token->message != MESSAGE_LEADER || event->sent_us == token->sent_us);
}

static bool starts_candidacy(const struct event *event, const struct event *token) {
    return token->message == MESSAGE_ELECTION && event->kind == EVENT_STAND &&
           event->node == token->origin;
}

/* Walks back from SEND `number`, hop by hop, to the token's first attempt to leave home. */
static size_t route_start(const struct history *history, size_t number, const struct event *token) {
    struct event event;
    uint8_t holder = token->from;
    uint64_t wanted = 0; /* the message whose SEND is looked for; 0: the arrival at the holder */
    size_t start = number;
    for (int looked = 0; looked < SCAN_MAX && number > history->first; looked++) {
        history_get(history, --number, &event);
        if (wanted == 0 && holder == token->origin) {
            if (starts_candidacy(&event, token)) break;
            if (token->message == MESSAGE_LEADER && event.t_us < token->sent_us) break;
            if (sends_token(&event, token) && event.from == holder) start = number;
        } else if (wanted == 0) {
            if (event.kind == EVENT_DELIVER && event.to == holder && same_kind(&event, token))
                wanted = event.id;
        } else if (event.kind == EVENT_SEND && event.id == wanted) {
            wanted = 0;
            if (!sends_token(&event, token)) continue; /* another heartbeat: look further */
            start = number;
            holder = event.from;
        }
    }
    return start;
}

/* A vote belongs to the hop that arrived in the same instant. */
static void note_vote(struct route *route, const struct event *vote) {
    for (struct arrow *hop = route->hop + route->count; hop-- > route->hop;) {
        if (hop->fate != FATE_ARRIVED || hop->end_us != vote->t_us || hop->sent.to != vote->node ||
            hop->sent.message != MESSAGE_LEADER || hop->sent.origin != vote->leader ||
            hop->sent.term != vote->term)
            continue;
        hop->got_vote = true;
        return;
    }
}

void diagram_route(const struct history *history, size_t end, size_t number, struct route *out) {
    struct event token, event;
    struct node_set holders = SET_EMPTY; /* who has had the token */
    int64_t home_us = TIME_NEVER;
    int under_way = 0;
    out->count = out->picked = 0;
    if (number < history->first || number >= end) return;
    history_get(history, number, &token);
    if (token.kind != EVENT_SEND && token.kind != EVENT_DELIVER && token.kind != EVENT_DROP) return;
    const uint64_t id = token.id;
    for (int looked = 0; token.kind != EVENT_SEND || token.id != id; looked++) {
        if (number == history->first || looked == SCAN_MAX) return;
        history_get(history, --number, &token);
    }

    /* acknowledgements and the messages of programs are not passed on */
    const bool single = token.message == MESSAGE_HOPACK || token.word[0] != '\0';
    const size_t start = single ? number : route_start(history, number, &token);
    for (size_t at = start; at < end && at < start + SCAN_MAX; at++) {
        history_get(history, at, &event);
        if (single && event.id != id) continue;
        if (at > number && event.t_us > home_us) break;
        if (starts_candidacy(&event, &token) && out->count > 0) {
            if (at > number) break;
            holders = set_without(holders, event.node);
        }
        if (event.kind == EVENT_SIGN) note_vote(out, &event);
        const struct arrow *ended = end_arrow(out->hop, out->count, &event);
        if (ended != NULL) {
            if (single) break;
            if (event.kind == EVENT_DELIVER) holders = set_with(holders, event.to);
            if (event.kind == EVENT_DELIVER && event.to == token.origin) home_us = event.t_us;
            under_way = 0;
            for (int i = 0; i < out->count; i++) under_way += out->hop[i].fate == FATE_UNDER_WAY;
        } else if (sends_token(&event, &token)) {
            if (out->count == ROUTE_HOPS_MAX || (out->count > 0 && !set_has(holders, event.from)))
                continue;
            if (event.id == id) out->picked = out->count;
            out->hop[out->count++] = arrow_of(&event, at);
            holders = set_with(holders, event.from);
            under_way++;
        } else if (event.kind == EVENT_SEND && same_kind(&event, &token)) {
            if (at >= number && event.from == token.origin && under_way == 0) break; /* the next */
        }
    }
}
