/* Builds the space-time diagram for one time window. */
#include "tui/pages/diagram.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "runtime/session/history.h"
#include "tui/draw/appearance.h"
#include "tui/subject_tui.h"

enum {
    SCAN_MAX = 20000, /* maximum events examined by one search */
    BELOW_MAX = 2000, /* events below the window that are searched for arrivals */
};

struct arrow *diagram_find_arrow(struct diagram *self, const struct event *event) {
    if (event->kind != EVENT_SEND && event->kind != EVENT_DELIVER && event->kind != EVENT_DROP)
        return NULL;
    int count = self->arrow_count;
    while (count > 0 && self->arrows[count - 1].sent.id != event->id)
        count--;
    return count > 0 ? &self->arrows[count - 1] : NULL;
}

static void end_arrow(struct diagram *self, const struct event *event) {
    struct arrow *arrow = event->kind != EVENT_SEND ? diagram_find_arrow(self, event) : NULL;
    if (arrow == NULL)
        return;
    if (event->kind == EVENT_DELIVER) {
        arrow->end_us = event->t_us;
        arrow->outcome = ARROW_ARRIVED;
        /* A second DROP only means that the sender gave up. */
    } else if (arrow->outcome != ARROW_LOST) {
        /* A message that was delivered and then discarded keeps the time of its arrival. */
        if (arrow->outcome != ARROW_ARRIVED)
            arrow->end_us = event->t_us;
        arrow->outcome = drop_table[event->drop_reason].arrived ? ARROW_DISCARDED : ARROW_LOST;
        arrow->reason = event->drop_reason;
    }
}

static void add_arrow(struct diagram *self, struct state_message sent) {
    if ((sent.message == MESSAGE_ACKNOWLEDGEMENT || sent.routine) && !self->shows_acks)
        return;
    if (self->arrow_count == DIAGRAM_ITEMS_MAX)
        self->is_truncated = true;
    else
        self->arrows[self->arrow_count++] = (struct arrow){ .sent = sent };
}

/* Returns true if the event is drawn across all lanes: a command, a violation or a failed
 * expectation. */
static bool spans_all_lanes(const struct event *event) {
    return event->kind == EVENT_COMMAND || event->kind == EVENT_VIOLATION ||
           (event->kind == EVENT_EXPECT && !event->met);
}

/* Adds a mark for event `number` if its kind is drawn.  `state` is the state before the event. */
static void add_mark(struct diagram *self, const struct state *state, const struct event *event,
                     size_t number) {
    /* NODE_NONE makes it a line across all lanes. */
    const uint8_t node = !spans_all_lanes(event) && event->node < state->cluster.node_count
                             ? event->node
                             : NODE_NONE;
    struct glyph glyph = subject_glyph(state->subject, event);
    if (!spans_all_lanes(event) && glyph.weight == 0)
        return;
    if (event->kind == EVENT_LEASE && node != NODE_NONE && state->node[node].has_led)
        glyph.weight = 1; /* a renewal must not hide other marks */
    if (self->mark_count == DIAGRAM_ITEMS_MAX)
        self->is_truncated = true;
    else
        self->marks[self->mark_count++] = (struct diagram_mark){ number, event->t_us, node, glyph };
}

/* Records each node's status in `state` for the rows from `row` on that end by t_us, the time of
 * the next event.  Returns the first row that is not filled yet. */
static int fill_rows(struct diagram *self, const struct state *state, int row, int64_t t_us) {
    for (; row < self->rows && self->top_us + (row + 1) * self->row_us <= t_us; row++) {
        /* Take the row's last microsecond; nothing is known after now_us. */
        const int64_t at_us = time_min(self->top_us + (row + 1) * self->row_us - 1, self->now_us);
        for (uint8_t i = 0; i < state->cluster.node_count; i++) {
            self->cell[i][row].status = subject_node_appearance(state, i, at_us).status;
            self->cell[i][row].has_active_vote =
                state->node[i].live && at_us < state->node[i].vote_until_us;
        }
    }

    return row;
}

void diagram_fill(struct diagram *self, const struct history *history, size_t end,
                  struct history_cursor *cache) {
    struct event event;
    const int64_t bottom_us = self->top_us + self->rows * self->row_us;
    REQUIRE(self->row_us > 0 && self->rows <= DIAGRAM_ROWS_MAX && end <= history->count);

    /* Start from the state at the top of the window, including the messages in flight. */
    size_t at = history_count_until(history, self->top_us - 1);
    /* The window may start after the playhead; do not reveal later events. */
    if (at > end)
        at = end;

    struct state state = *history_view(history, cache, at)->state;
    self->arrow_count = 0;
    self->mark_count = 0;
    self->is_truncated = false;
    for (int i = 0; i < state.in_flight_count; i++)
        add_arrow(self, state.in_flight[i]);

    int row = 0;
    for (; at < end && history_get(history, at, &event)->t_us < bottom_us; at++) {
        row = fill_rows(self, &state, row, event.t_us);
        if (event.kind == EVENT_SEND)
            add_arrow(self, state_message_from_event(&event, at));
        end_arrow(self, &event);
        add_mark(self, &state, &event, at);
        state_apply_event(&state, &event);
    }

    fill_rows(self, &state, row, bottom_us);

    /* Look below the window for the ends of messages that have not ended in it. */
    bool pending = false;
    for (int i = 0; i < self->arrow_count; i++)
        pending |= self->arrows[i].outcome == ARROW_IN_FLIGHT;
    for (const size_t from = at; pending && at < end && at < from + BELOW_MAX; at++)
        end_arrow(self, history_get(history, at, &event));

    /* Assume that a message still in flight takes one hop, and arrives after now_us. */
    for (struct arrow *arrow = self->arrows; arrow < self->arrows + self->arrow_count; arrow++) {
        if (arrow->outcome != ARROW_IN_FLIGHT)
            continue;
        arrow->end_us =
            time_max(arrow->sent.sent_us + state.cluster.timers.hop_us, self->now_us + 1);
    }
}

/* Returns true if the cursor stops at this event on the lane of `node`.  It stops where a message
 * is sent, and where it is dropped: at the receiver if it arrived, else at the sender. */
static bool is_on_lane(const struct subject *subject, const struct event *event, uint8_t node,
                       bool shows_acks) {
    if (event->kind != EVENT_SEND && event->kind != EVENT_DROP)
        return spans_all_lanes(event) ||
               (event->node == node && subject_glyph(subject, event).weight > 0);
    if ((event->message == MESSAGE_ACKNOWLEDGEMENT || event->routine) && !shows_acks)
        return false;
    const bool arrived = event->kind == EVENT_DROP && drop_table[event->drop_reason].arrived;
    return node == (arrived ? event->node : event->from);
}

bool diagram_find_adjacent_event(const struct history *history, size_t end, uint8_t node,
                                 bool shows_acks, bool forward, size_t *number) {
    const struct subject *subject = history_newest_view(history)->header.subject;
    struct event event;
    size_t at = *number;
    for (int scanned = 0; scanned < SCAN_MAX; scanned++) {
        /* Going back from beyond `end` would land on events after the playhead. */
        const bool at_limit = forward ? at + 1 >= end : at <= history->first_retained || at > end;
        if (at_limit)
            break;

        at = forward ? at + 1 : at - 1;
        if (!is_on_lane(subject, history_get(history, at, &event), node, shows_acks))
            continue;

        *number = at;
        return true;
    }

    return false;
}
