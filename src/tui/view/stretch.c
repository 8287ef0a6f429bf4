#include "tui/view/stretch.h"

#include <string.h>

/* ---- the stretch ------------------------------------------------------------------------ */

static struct stretch_cell look_of(const struct state *state, uint8_t node, int64_t t_us) {
    const struct state_node *n = &state->node[node];
    return (struct stretch_cell){ .status = state_status(state, node, t_us),
                                  .promised = n->live && t_us < n->promise_us };
}

/* Rows that end before t_us look as the state is; returns the first that does not. */
static int fill_rows(struct stretch *w, const struct state *state, int row, int64_t t_us) {
    for (; row < w->rows; row++) {
        const int64_t end_us = w->top_us + (row + 1) * w->row_us;
        if (end_us > t_us) break;
        const int64_t at_us = end_us - 1 < w->now_us ? end_us - 1 : w->now_us;
        for (uint8_t i = 0; i < state->elect.nodes; i++) {
            w->cell[i][row] = look_of(state, i, at_us);
        }
    }
    return row;
}

struct stretch_message message_sent(const struct event *event, size_t number) {
    struct stretch_message message = { .number = number,
                                       .id = event->id,
                                       .from = event->from,
                                       .to = event->to,
                                       .origin = event->origin,
                                       .kind = event->message,
                                       .routine = event->routine,
                                       .term = event->term,
                                       .sent_us = event->t_us,
                                       .end_us = TIME_NEVER };
    memcpy(message.word, event->word, sizeof message.word);
    return message;
}

/* It set out before the stretch. */
static struct stretch_message under_way(const struct state_flight *flight) {
    struct stretch_message message = { .number = flight->number,
                                       .id = flight->id,
                                       .from = flight->from,
                                       .to = flight->to,
                                       .origin = flight->origin,
                                       .kind = flight->message,
                                       .routine = flight->routine,
                                       .term = flight->term,
                                       .sent_us = flight->sent_us,
                                       .end_us = TIME_NEVER };
    memcpy(message.word, flight->word, sizeof message.word);
    return message;
}

static void add_message(struct stretch *w, const struct stretch_message *message) {
    if ((message->kind == MESSAGE_HOPACK || message->routine) && !w->acks) return;
    if (w->message_count == STRETCH_MESSAGES_MAX) w->crowded = true;
    else w->message[w->message_count++] = *message;
}

void message_end(struct stretch_message *self, const struct event *event) {
    if (event->kind == EVENT_DELIVER) {
        self->end_us = event->t_us;
        self->fate = FATE_ARRIVED;
    } else if (self->fate != FATE_LOST) { /* else its sender gives the token up */
        if (self->fate != FATE_ARRIVED) self->end_us = event->t_us;
        self->fate = drop_reason_arrived(event->reason) ? FATE_DISCARDED : FATE_LOST;
        self->reason = event->reason;
    }
}

static void end_one(struct stretch *w, const struct event *event) {
    int i = w->message_count - 1;
    while (i >= 0 && w->message[i].id != event->id) i--;
    if (i >= 0) message_end(&w->message[i], event);
}

static bool is_mark(const struct event *event) {
    switch ((int)event->kind) {
    case EVENT_FOLLOW:
    case EVENT_ALARM:
    case EVENT_READY:
    case EVENT_CONFIRM:
    case EVENT_READ:
    case EVENT_STORE:
    case EVENT_DUTY:
    case EVENT_WRITE:
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
    case EVENT_LIST:
    case EVENT_CLOCK: return false;
    case EVENT_EXPECT: return !event->met;
    default: return true;
    }
}

static void add_mark(struct stretch *w, const struct state *state, const struct event *event,
                     size_t number) {
    if (!is_mark(event)) return;
    if (w->mark_count == STRETCH_MARKS_MAX) {
        w->crowded = true;
        return;
    }
    const bool of_all = event->kind == EVENT_COMMAND || event->kind == EVENT_VIOLATION ||
                        event->kind == EVENT_EXPECT || event->node >= state->elect.nodes;
    w->mark[w->mark_count++] = (struct stretch_mark){
        .number = number,
        .t_us = event->t_us,
        .node = of_all ? NODE_NONE : event->node,
        .kind = event->kind,
        .role = event->role,
        .leader = event->leader,
        .term = event->term,
        .begins = event->kind == EVENT_LEASE && !of_all && !state->node[event->node].led,
    };
}

/* Messages that have not ended within the stretch end below it, or are still under way. */
static void end_below(const struct history *history, size_t at, size_t end, int64_t hop_us,
                      struct stretch *w) {
    static struct event event;
    int pending = 0;
    for (int i = 0; i < w->message_count; i++) pending += w->message[i].end_us == TIME_NEVER;
    for (int looked = 0; pending > 0 && at < end && looked < STRETCH_AFTER_MAX; at++, looked++) {
        history_get(history, at, &event);
        if (event.kind == EVENT_DELIVER || event.kind == EVENT_DROP) end_one(w, &event);
    }
    for (int i = 0; i < w->message_count; i++) {
        struct stretch_message *m = &w->message[i];
        if (m->end_us != TIME_NEVER) continue;
        m->end_us = m->sent_us + hop_us;
        if (m->end_us <= w->now_us) m->end_us = w->now_us + 1;
    }
}

void stretch_fill(struct moment *moment, const struct history *history, size_t end,
                  struct stretch *out) {
    static struct state state;
    static struct event event;
    const int64_t bottom_us = out->top_us + out->rows * out->row_us;
    REQUIRE(out->row_us > 0 && out->rows <= STRETCH_ROWS_MAX);
    if (end > history->count) end = history->count;
    size_t at = history_until(history, out->top_us - 1);
    if (at > end) at = end;
    state = *history_view(history, moment, at)->state;
    out->message_count = out->mark_count = 0;
    out->crowded = false;
    for (int i = 0; i < state.flight_count; i++) {
        const struct stretch_message message = under_way(&state.flight[i]);
        add_message(out, &message);
    }
    int row = 0;
    for (; at < end; at++) {
        if (history_get(history, at, &event)->t_us >= bottom_us) break;
        row = fill_rows(out, &state, row, event.t_us);
        if (event.kind == EVENT_SEND) {
            const struct stretch_message message = message_sent(&event, at);
            add_message(out, &message);
        } else if (event.kind == EVENT_DELIVER || event.kind == EVENT_DROP) {
            end_one(out, &event);
        }
        add_mark(out, &state, &event, at);
        state_event(&state, &event);
    }
    (void)fill_rows(out, &state, row, bottom_us);
    end_below(history, at, end, state.elect.timers.hop_us, out);
    out->known_rows = out->rows;
    if (out->now_us < bottom_us) {
        const int64_t rows = (out->now_us - out->top_us) / out->row_us + 1;
        out->known_rows = out->now_us < out->top_us ? 0 : (int)rows;
    }
}
