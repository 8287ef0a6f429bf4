#include "tui/view/until.h"

#include "why.h"

void until_set(struct until *self, const struct condition *condition, const struct state *state,
               int64_t now_us) {
    *self = (struct until){ .active = true, .condition = *condition, .looked_us = now_us };
    condition_watch(&self->watch, state);
    self->already_us = condition_look(&self->watch, &self->condition, state, now_us);
}

/* Nothing has happened since the last event, but time may have changed the answer. */
bool until_hit(struct until *self, const struct state *state, int64_t now_us) {
    if (!self->active) return false;
    if (now_us < self->looked_us) { /* somebody went back */
        until_set(self, &self->condition, state, now_us);
        return false;
    }
    int64_t at_us = state->now_us > self->looked_us ? state->now_us : self->looked_us;
    for (; at_us <= now_us; at_us = condition_again_us(&self->watch, state, at_us)) {
        self->true_us = condition_look(&self->watch, &self->condition, state, at_us);
        if (self->true_us == TIME_NEVER) self->already_us = TIME_NEVER;
        if (self->true_us == self->already_us) continue;
        self->active = false;
        return true;
    }
    self->looked_us = now_us;
    return false;
}

/* ---- in words -------------------------------------------------------------------------- */

void until_say(const struct until *self, struct text *out) {
    if (!self->active) {
        text_add(out, "no breakpoint is set");
        return;
    }
    text_add(out, "the clock stops when: ");
    condition_print(&self->condition, out);
    if (self->already_us != TIME_NEVER)
        text_add(out, " (already true; stops the next time it becomes true)");
}

void until_say_hit(const struct until *self, struct text *out) {
    text_add(out, "until ");
    condition_print(&self->condition, out);
    text_add(out, ": true at ");
    words_add_clock(out, self->true_us);
    text_add(out, "; Space to continue");
}
