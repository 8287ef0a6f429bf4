#include "tui/pages/diagram.h"

#include <sys/stat.h>

#include "base/node.h"
#include "base/require.h"
#include "base/time.h"
#include "election/message.h"
#include "election/reasons.h"
#include "run/history.h"
#include "trace/event.h"
#include "trace/state.h"
#include "tui/draw/look.h"

enum {
    SCAN_MAX = 20000, /* events that one search looks at */
    BELOW_MAX = 2000, /* events below the window that are searched for arrivals */
};

struct arrow *diagram_arrow(struct diagram *self, const struct event *event) {
    if (event->kind != EVENT_SEND && event->kind != EVENT_DELIVER && event->kind != EVENT_DROP)
        return NULL;
    int count = self->arrow_count;
    while (count > 0 && self->arrow[count - 1].sent.id != event->id)
        count--;
    return count > 0 ? &self->arrow[count - 1] : NULL;
}

/* If the event is the DELIVER or DROP of an arrow, ends that one. */
static void end_arrow(struct diagram *self, const struct event *event) {
    struct arrow *arrow = event->kind != EVENT_SEND ? diagram_arrow(self, event) : NULL;
    if (arrow == NULL)
        return;
    if (event->kind == EVENT_DELIVER) {
        arrow->end_us = event->t_us;
        arrow->fate = FATE_ARRIVED;
    } else if (arrow->fate != FATE_LOST) { /* a second DROP only says that its sender gave up */
        if (arrow->fate != FATE_ARRIVED)
            arrow->end_us = event->t_us;
        arrow->fate = drop_table[event->reason].arrived ? FATE_DISCARDED : FATE_LOST;
        arrow->reason = event->reason;
    }
}

static void add_arrow(struct diagram *self, struct state_flight sent) {
    if ((sent.message == MESSAGE_HOPACK || sent.routine) && !self->acks)
        return;
    if (self->arrow_count == DIAGRAM_ITEMS_MAX)
        self->crowded = true;
    else
        self->arrow[self->arrow_count++] = (struct arrow){ .sent = sent };
}

/* Is it drawn across all lanes? */
static bool is_across(const struct event *event) {
    return event->kind == EVENT_COMMAND || event->kind == EVENT_VIOLATION ||
           (event->kind == EVENT_EXPECT && !event->met);
}

/* An event that is not a message, with the state before it. */
static void add_mark(struct diagram *self, const struct state *state, const struct event *event,
                     size_t number) {
    const uint8_t node =
        !is_across(event) && event->node < state->elect.nodes ? event->node : NODE_NONE;
    struct glyph glyph = look_of_event(event);
    if (!is_across(event) && glyph.weight == 0)
        return;
    if (event->kind == EVENT_LEASE && node != NODE_NONE && state->node[node].led)
        glyph.weight = 1; /* a renewal */
    if (self->mark_count == DIAGRAM_ITEMS_MAX)
        self->crowded = true;
    else
        self->mark[self->mark_count++] = (struct diagram_mark){ number, event->t_us, node, glyph };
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
    if (at > end)
        at = end;

    state = *history_view(history, cache, at)->state;
    self->arrow_count = self->mark_count = 0;
    self->crowded = false;
    for (int i = 0; i < state.flight_count; i++)
        add_arrow(self, state.flight[i]);

    int row = 0;
    for (; at < end && history_get(history, at, &event)->t_us < bottom_us; at++) {
        row = fill_rows(self, &state, row, event.t_us);
        if (event.kind == EVENT_SEND)
            add_arrow(self, state_flight_of(&event, at));
        end_arrow(self, &event);
        add_mark(self, &state, &event, at);
        state_event(&state, &event);
    }

    fill_rows(self, &state, row, bottom_us);

    /* messages that have not ended yet end below the window, or are still under way */
    bool pending = false;
    for (int i = 0; i < self->arrow_count; i++)
        pending |= self->arrow[i].fate == FATE_UNDER_WAY;
    for (const size_t from = at; pending && at < end && at < from + BELOW_MAX; at++)
        end_arrow(self, history_get(history, at, &event));

    for (struct arrow *arrow = self->arrow; arrow < self->arrow + self->arrow_count; arrow++) {
        if (arrow->fate != FATE_UNDER_WAY)
            continue;
        arrow->end_us = time_max(arrow->sent.sent_us + state.elect.timers.hop_us, self->now_us + 1);
    }
}

/* A message is picked where it is sent, and again where it is dropped. */
static bool is_on_lane(const struct event *event, uint8_t node, bool acks) {
    if (event->kind != EVENT_SEND && event->kind != EVENT_DROP)
        return is_across(event) || (event->node == node && look_of_event(event).weight > 0);
    if ((event->message == MESSAGE_HOPACK || event->routine) && !acks)
        return false;
    const bool arrived = event->kind == EVENT_DROP && drop_table[event->reason].arrived;
    return node == (arrived ? event->node : event->from);
}

bool diagram_step(const struct history *history, size_t end, uint8_t node, bool acks, bool forward,
                  size_t *number) {
    struct event event;
    size_t at = *number;
    for (int looked = 0; looked < SCAN_MAX; looked++) {
        if (forward ? at + 1 >= end : at <= history->first || at > end)
            break;

        at = forward ? at + 1 : at - 1;
        if (!is_on_lane(history_get(history, at, &event), node, acks))
            continue;

        *number = at;
        return true;
    }

    return false;
}
