#include "tui/view/playhead.h"

bool playhead_open(struct playhead *self, const struct trace_header *header, bool recorded) {
    *self = (struct playhead){
        .header = header, .recorded = recorded, .past = recorded, .bad = SIZE_MAX
    };
    marks_init(&self->marks);
    return history_open(&self->history, header);
}

void playhead_close(struct playhead *self) {
    history_close(&self->history);
    folds_close(&self->folds);
}

void playhead_add(struct playhead *self, const struct event *event) {
    if (self->bad == SIZE_MAX && mark_of(event) == MARK_VIOLATION) self->bad = self->history.count;
    history_add(&self->history, event);
    if (self->header->elect.logs) {
        struct event shown = *event;
        folds_reach(&self->folds, event->t_us, mark_of(event) != MARK_COUNT);
        shown.t_us = folds_shown_us(&self->folds, event->t_us);
        marks_add(&self->marks, &shown);
    } else {
        marks_add(&self->marks, event);
    }
    self->last_us = event->t_us;
    if (self->past && self->folded < self->history.first) playhead_to(self, 0);
}

/* ---- marks -------------------------------------------------------------------- */

/* A stop or a stall is told by the command that brought it about. */
static bool is_mark(const struct event *event) {
    return mark_of(event) != MARK_COUNT && event->kind != EVENT_STOP && event->kind != EVENT_STALL;
}

/* ---- moving ---------------------------------------------------------------------- */

void playhead_to(struct playhead *self, int64_t t_us) {
    const int64_t first_us = history_from_us(&self->history);
    if (t_us < first_us) t_us = first_us;
    if (t_us > self->last_us) t_us = self->last_us;
    self->past = true;
    self->t_us = t_us;
    self->folded = history_until(&self->history, t_us);
}

/* A new leader is shown with its lease, and what logs say with what that breaks. */
static size_t end_of_mark(const struct playhead *self, size_t at, const struct event *mark) {
    static struct event next;
    const size_t end = at + 1;
    if (mark->kind == EVENT_LOG && end < self->history.count)
        return end + (history_get(&self->history, end, &next)->kind == EVENT_VIOLATION);
    if (mark->kind != EVENT_ROLE || mark->role != ROLE_LEADER || end >= self->history.count)
        return end;
    history_get(&self->history, end, &next);
    const bool its = next.kind == EVENT_LEASE && next.node == mark->node;
    return its && next.t_us == mark->t_us ? end + 1 : end;
}

void playhead_to_mark(struct playhead *self, int64_t from_us, int64_t to_us) {
    static struct event event;
    const enum mark kind = marks_find(&self->marks, from_us, to_us);
    const int64_t begin_us = folds_real_us(&self->folds, marks_edge_us(&self->marks, from_us));
    const int64_t end_us = folds_real_us(&self->folds, marks_edge_us(&self->marks, to_us));
    size_t at = history_until(&self->history, begin_us - 1);
    for (; kind != MARK_COUNT && at < self->history.count; at++) {
        if (history_get(&self->history, at, &event)->t_us >= end_us) break;
        if (mark_of(&event) != kind) continue;
        playhead_to(self, event.t_us);
        return;
    }
    playhead_to(self, folds_real_us(&self->folds, from_us));
}

/* Of logs, the marks of one moment are one: a death, and the outage that it begins. */
static size_t last_mark_at(const struct playhead *self, size_t at, int64_t t_us) {
    static struct event event;
    for (size_t next = at + 1; next < self->history.count; next++) {
        if (history_get(&self->history, next, &event)->t_us != t_us) break;
        if (event.kind == EVENT_LOG && is_mark(&event)) at = next;
    }
    return at;
}

bool playhead_jump(struct playhead *self, enum jump to, bool forward, int64_t from_us) {
    static struct event event;
    size_t at = self->past ? self->folded : history_until(&self->history, from_us);
    if (!forward && at > self->history.first) { /* past the one that is shown as the last */
        at = self->past && self->folded == self->mark_end ? self->mark : at - 1;
    }
    const unsigned wanted = to == JUMP_MARK ? HISTORY_TURNS : HISTORY_TURNS | HISTORY_LOSSES;
    const bool whole = to == JUMP_MARK && self->header->elect.logs;
    for (;; at += forward) {
        at = history_find(&self->history, wanted, at, forward, &event);
        if (at == self->history.count) return false;
        if (event.kind == EVENT_VIOLATION && self->header->elect.logs) continue;
        if (whole && !forward && self->past && event.t_us == self->t_us) continue;
        if (to == JUMP_EVENT || is_mark(&event)) break;
    }
    if (whole) at = last_mark_at(self, at, event.t_us);
    self->past = true;
    self->playing = false;
    self->t_us = event.t_us;
    self->mark = at;
    self->folded = self->mark_end = end_of_mark(self, at, &event);
    return true;
}

const char *playhead_none_before(const struct playhead *self, const char *words) {
    return self->history.first == 0 ? words
                                    : "what happened before is forgotten; --memory keeps more";
}

void playhead_say_none(const struct playhead *self, enum jump to, bool forward, struct text *out) {
    const bool mark = to == JUMP_MARK;
    if (!forward) {
        text_add(out, playhead_none_before(self, mark ? "no earlier mark" : "no earlier event"));
    } else if (!self->past) {
        text_add(out, "this is the present: nothing has happened after it; , goes back");
    } else {
        text_add(out, mark ? "no later mark" : "no later event");
        if (!self->recorded) text_add(out, " yet; n returns to now");
    }
}

/* Told while the same message was handled, at the same moment. */
static bool is_of_step(const struct event *event, const struct event *cause) {
    const bool acknowledges =
        (event->kind == EVENT_SEND || event->kind == EVENT_DELIVER || event->kind == EVENT_DROP) &&
        event->message == MESSAGE_HOPACK;
    return event->t_us == cause->t_us && (event->node == cause->node || acknowledges);
}

/* Where the step begins that led to event `at`: the message that was delivered, the command that
 * was carried out, or the first thing told by a node whose time had come. */
static size_t step_of(const struct playhead *self, size_t at) {
    static struct event event, cause;
    history_get(&self->history, at, &cause);
    for (; at > self->history.first; at--) {
        history_get(&self->history, at, &event);
        if (event.kind == EVENT_COMMAND) break;
        if (event.kind == EVENT_DELIVER && event.message != MESSAGE_HOPACK) break;
        history_get(&self->history, at - 1, &event);
        const bool command = event.kind == EVENT_COMMAND && event.t_us == cause.t_us;
        if (!command && !is_of_step(&event, &cause)) break;
    }
    return at;
}

/* A livelock found by the explorer breaks at no moment: a note says where it begins. */
static size_t mark_before(const struct playhead *self, size_t at) {
    static struct event event;
    for (size_t i = at; i-- > self->history.first;) {
        history_get(&self->history, i, &event);
        if (event.kind == EVENT_COMMAND && event.command.kind == COMMAND_NOTE) return i;
    }
    return at;
}

bool playhead_before_violation(struct playhead *self) {
    static struct event event;
    size_t at = self->bad;
    if (!history_has(&self->history, at)) return false;
    history_get(&self->history, at, &event);
    const bool livelock = self->header->engine == ENGINE_CHECK && event.kind == EVENT_VIOLATION &&
                          property_is_liveness((enum property)event.property);
    do { /* what the session says itself comes after the cause */
        if (at-- <= self->history.first + 1) return false;
        history_get(&self->history, at, &event);
    } while (event.kind == EVENT_VIOLATION || event.kind == EVENT_EXPECT);
    at = livelock ? mark_before(self, at) : step_of(self, at);
    if (at == self->history.first) return false;
    self->past = true;
    self->playing = false;
    self->t_us = history_get(&self->history, at - 1, &event)->t_us;
    self->folded = at;
    return true;
}

void playhead_play(struct playhead *self) {
    REQUIRE(self->past);
    self->playing = !self->playing;
    if (self->playing && self->recorded && self->t_us >= self->last_us) playhead_to(self, 0);
}

bool playhead_now(struct playhead *self) {
    if (self->recorded) return false;
    self->past = false;
    self->playing = false;
    return true;
}

bool playhead_time(struct playhead *self, int64_t real_us, uint32_t speed_permille) {
    if (!self->past || !self->playing || real_us <= 0) return false;
    const int64_t target_us = self->t_us + real_us * speed_permille / 1000;
    if (target_us >= self->last_us) {
        self->playing = false;
        if (!self->recorded) return playhead_now(self);
    }
    playhead_to(self, target_us);
    return true;
}

const struct view *playhead_view(const struct playhead *self) {
    static struct moment moment;
    REQUIRE(self->past);
    return history_view(&self->history, &moment, self->folded);
}
