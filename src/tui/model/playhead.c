/* Moves the playhead through the history of a run, and collects the marks of the timeline. */
#include "tui/model/playhead.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"

static enum mark mark_of(const struct event *event) {
    const enum command_kind command = event->command.kind;
    switch (event->kind) {
    case EVENT_VIOLATION:
        return MARK_VIOLATION;
    case EVENT_EXPECT:
        return event->met ? MARK_COUNT : MARK_VIOLATION;
    case EVENT_STOP:
        return MARK_KILL;
    case EVENT_CUSTOM:
        return (event->custom_info->traits & ENDS_PROCESS) != 0 ? MARK_KILL : MARK_COUNT;
    case EVENT_HANG:
    case EVENT_PAUSE:
        return MARK_PAUSE;
    case EVENT_COMMAND:
        if (command_kills(command))
            return MARK_KILL;
        if (command == COMMAND_PAUSE || (command == COMMAND_DISK && event->command.hangs))
            return MARK_PAUSE;
        if (command_has_trait(&event->command, CUTS_LINKS))
            return MARK_CUT;
        return MARK_OTHER;
    case EVENT_ROLE:
        if (event->role_name[0] != '\0') /* reported by a program */
            return event->role == ROLE_LEADER ? MARK_LEADER : MARK_COUNT;
        /* Only a won election and the end of a lease are marked. */
        if (event->role == ROLE_LEADER && event->reason == REASON_QUORUM_VOTED)
            return MARK_LEADER;
        return event->reason == REASON_LEASE_EXPIRED ? MARK_LEASE_EXPIRED : MARK_COUNT;
    default:
        return MARK_COUNT;
    }
}

/* Returns the first bin that starts at or after t_us. */
static int64_t bin_from(const struct marks *self, int64_t t_us) {
    return t_us <= 0 ? 0 : time_min((t_us - 1) / self->bin_us + 1, MARKS_BINS);
}

enum mark playhead_find_mark(const struct marks *self, int64_t from_us, int64_t to_us) {
    unsigned found = 1u << MARK_COUNT; /* sentinel for the search below */
    const int64_t end = bin_from(self, to_us);
    for (int64_t bin = bin_from(self, from_us); bin < end; bin++)
        found |= self->kinds[bin];

    enum mark kind = 0;
    while ((found >> kind & 1u) == 0)
        kind++;

    return kind;
}

static uint8_t worse_health(uint8_t a, uint8_t b) {
    return a > b ? a : b;
}

enum health playhead_find_health(const struct marks *self, int64_t from_us, int64_t to_us) {
    uint8_t worst = HEALTH_OK;
    const int64_t first = bin_from(self, from_us), end = bin_from(self, to_us);
    for (int64_t bin = first < end ? first : from_us / self->bin_us; bin < end; bin++)
        worst = worse_health(worst, self->health[bin]);
    return (enum health)worst;
}

/* Merges the bins in pairs until one of them holds t_us. */
static void extend_bins(struct marks *self, int64_t t_us) {
    for (; t_us / self->bin_us >= MARKS_BINS; self->bin_us *= 2) {
        for (size_t i = 0; i < MARKS_BINS / 2; i++) {
            self->kinds[i] = self->kinds[2 * i] | self->kinds[2 * i + 1];
            self->health[i] = worse_health(self->health[2 * i], self->health[2 * i + 1]);
        }
        memset(self->kinds + MARKS_BINS / 2, 0, MARKS_BINS / 2);
        memset(self->health + MARKS_BINS / 2, HEALTH_OK, MARKS_BINS / 2);
    }
}

static void on_interval(struct summary_intervals *intervals,
                        const struct summary_interval *interval) {
    struct marks *self = (struct marks *)intervals;
    const uint8_t health =
        interval->metric == SUMMARY_DOWNTIME ? HEALTH_OUTAGE : HEALTH_SPLIT_BRAIN;
    extend_bins(self, interval->until_us);

    const int64_t end = bin_from(self, interval->until_us);
    for (int64_t bin = time_max(interval->from_us, 0) / self->bin_us; bin < end; bin++)
        self->health[bin] = worse_health(self->health[bin], health);
}

void playhead_open(struct playhead *self, const struct trace_header *header, bool is_recording) {
    *self = (struct playhead){ .header = header,
                               .marks = { .intervals.put = on_interval, .bin_us = MARKS_BIN_US },
                               .is_recording = is_recording,
                               .is_past = is_recording,
                               .first_violation = SIZE_MAX };
    history_open(&self->history, header);
}

void playhead_close(struct playhead *self) {
    history_close(&self->history);
}

void playhead_add_event(struct playhead *self, const struct event *event) {
    const enum mark kind = mark_of(event);
    if (self->first_violation == SIZE_MAX && kind == MARK_VIOLATION)
        self->first_violation = self->history.count;
    summary_intervals_advance(&self->marks.intervals, history_newest_view(&self->history)->state,
                              event->t_us);
    history_add(&self->history, event);
    self->last_us = event->t_us;

    if (self->is_past && self->event_count < self->history.first_retained)
        playhead_seek(self, 0);

    if (kind == MARK_COUNT)
        return;

    extend_bins(&self->marks, event->t_us);
    self->marks.kinds[event->t_us / self->marks.bin_us] |= (uint8_t)(1u << kind);
}

void playhead_copy_marks(const struct playhead *self, int64_t now_us, struct marks *out) {
    const struct state *state = history_newest_view(&self->history)->state;
    *out = self->marks;
    if (state_is_ready(state))
        summary_intervals_end(&out->intervals, state, time_max(now_us, state->now_us));
}

static void on_event(struct event_sink *sink, const struct event *event) {
    playhead_add_event((struct playhead *)sink, event); /* the sink is the first member */
}

void playhead_subscribe(struct playhead *self, struct session *session) {
    self->sink.put = on_event;
    session->observer = &self->sink;
}

void playhead_seek(struct playhead *self, int64_t t_us) {
    self->is_past = true;
    self->t_us = time_min(time_max(t_us, history_earliest_us(&self->history)), self->last_us);
    self->event_count = history_count_until(&self->history, self->t_us);
}

void playhead_seek_mark(struct playhead *self, int64_t from_us, int64_t to_us) {
    const struct marks *marks = &self->marks;
    const enum mark kind = playhead_find_mark(marks, from_us, to_us);
    playhead_seek(self, from_us);
    if (kind == MARK_COUNT)
        return;

    /* Search the events of just those bins in which the mark was found. */
    const int64_t begin_us = bin_from(marks, from_us) * marks->bin_us;
    const int64_t end_us = bin_from(marks, to_us) * marks->bin_us;
    for (size_t at = history_count_until(&self->history, begin_us - 1); at < self->history.count;
         at++) {
        struct event event;
        if (history_get(&self->history, at, &event)->t_us >= end_us)
            return;
        if (mark_of(&event) != kind)
            continue;

        playhead_seek(self, event.t_us);
        return;
    }
}

/* Returns true if a jump by marks stops at this event.  Stops and pauses are skipped, because the
 * command that caused them is also a mark. */
static bool is_target(const struct event *event) {
    return mark_of(event) != MARK_COUNT && event->kind != EVENT_STOP && event->kind != EVENT_PAUSE;
}

/* Returns true if `next` is shown together with `event`: a new leader and its lease. */
static bool belongs_to(const struct event *next, const struct event *event) {
    return event->kind == EVENT_ROLE && event->role == ROLE_LEADER && next->kind == EVENT_LEASE &&
           next->node == event->node && next->t_us == event->t_us;
}

bool playhead_jump(struct playhead *self, enum jump_target target, bool forward,
                   int64_t present_us) {
    const struct history *history = &self->history;
    const unsigned kinds = target == JUMP_MARK ? HISTORY_CHANGES : HISTORY_CHANGES | HISTORY_LOSSES;
    struct event event, next;

    size_t at = self->is_past ? self->event_count : history_count_until(history, present_us);
    /* The last jump may have covered two events, so go back to before the first. */
    if (!forward && at > history->first_retained) /* skip the event that is shown */
        at = self->is_past && self->event_count == self->jump_end ? self->jump_event : at - 1;

    /* Going forward the search includes `at`, so a rejected event is stepped over by adding 1. */
    for (;; at += forward) {
        at = history_find(history, kinds, at, forward ? HISTORY_FORWARD : HISTORY_BACKWARD, &event);
        if (at == history->count)
            return false;
        if (target == JUMP_EVENT || is_target(&event))
            break;
    }

    const bool with_next =
        at + 1 < history->count && belongs_to(history_get(history, at + 1, &next), &event);
    self->is_past = true;
    self->is_playing = false;
    self->t_us = event.t_us;
    self->jump_event = at;
    self->jump_end = at + 1 + with_next;
    self->event_count = self->jump_end;
    return true;
}

/* Returns the first event of the step that contains event `at`.  A step is what one node does at
 * one instant; it starts with a command, a delivery, or the node's first event.  Hop
 * acknowledgements neither start nor end a step. */
static size_t start_of_step(const struct history *history, size_t at) {
    struct event event, last;
    history_get(history, at, &last);
    /* Each iteration starts with event `at` in `event`, then loads the previous one. */
    for (event = last; at > history->first_retained; at--) {
        if (event.kind == EVENT_COMMAND)
            break;
        if (event.kind == EVENT_DELIVER && event.message != MESSAGE_ACKNOWLEDGEMENT)
            break;
        if (history_get(history, at - 1, &event)->t_us != last.t_us)
            break;

        const bool is_ack =
            event.message == MESSAGE_ACKNOWLEDGEMENT &&
            (event.kind == EVENT_SEND || event.kind == EVENT_DELIVER || event.kind == EVENT_DROP);
        if (event.kind != EVENT_COMMAND && event.node != last.node && !is_ack)
            break;
    }

    return at;
}

bool playhead_seek_before_violation(struct playhead *self) {
    const struct history *history = &self->history;
    struct event event;
    size_t at = self->first_violation;
    if (!history_has(history, at))
        return false;

    history_get(history, at, &event);
    const bool livelock = self->header->engine == ENGINE_CHECK && event.kind == EVENT_VIOLATION &&
                          property_is_liveness((enum property)event.property);
    /* Go back to the last event that is not a verdict.  Fail at the oldest event, since nothing
     * earlier can be shown. */
    do { /* verdicts come after their cause */
        if (at-- <= history->first_retained + 1)
            return false;
        history_get(history, at, &event);
    } while (event.kind == EVENT_VIOLATION || event.kind == EVENT_EXPECT);

    if (!livelock)
        at = start_of_step(history, at);
    /* A note marks the start of the cycle. */
    for (size_t i = at; livelock && i-- > history->first_retained;) {
        history_get(history, i, &event);
        if (event.kind != EVENT_COMMAND || event.command.kind != COMMAND_NOTE)
            continue;
        at = i;
        break;
    }

    if (at == history->first_retained)
        return false;

    self->is_past = true;
    self->is_playing = false;
    self->t_us = history_get(history, at - 1, &event)->t_us;
    self->event_count = at;
    return true;
}

bool playhead_go_to_present(struct playhead *self) {
    if (!self->is_recording) {
        self->is_past = false;
        self->is_playing = false;
    }
    return !self->is_recording;
}

const struct view *playhead_view(struct playhead *self) {
    REQUIRE(self->is_past);
    return history_view(&self->history, &self->cursor, self->event_count);
}

const char *playhead_no_earlier_message(const struct playhead *self, const char *message) {
    return self->history.first_retained == 0
               ? message
               : "earlier events were discarded; raise --set memory to keep more";
}
