/* Stops the clock or the playback when a condition becomes true. */
#include "tui/model/breakpoint.h"

#include <sys/stat.h>

#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/condition.h"
#include "core/describe/compact.h"
#include "core/trace/state.h"
#include "runtime/session/engine.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/speed.h"

/* Starts to watch the condition at now_us.  If it is true already, remembers since when, so that
 * only its next change to true is a hit. */
static void arm(struct breakpoint *self, const struct state *state, int64_t now_us) {
    self->active = true;
    self->checked_us = now_us;
    condition_watch(&self->watch, state);
    self->already_us = condition_look(&self->watch, &self->condition, state, now_us);
}

bool breakpoint_command(struct dashboard *d, const char *words, struct statement_error *error) {
    struct breakpoint *self = &d->breakpoint;
    struct condition condition;
    if (text_equal(words, "off")) {
        self->active = false;
    } else if (*words != '\0') {
        if (!condition_parse(words, d->view->nodes, &condition, error) ||
            !condition_is_known(&condition, d->view->header.subject, error))
            return false;
        self->condition = condition;
        arm(self, d->view->state, d->now_us);
    }

    struct text answer = answer_begin(d);
    text_add(&answer, self->active ? "the clock stops when: " : "no breakpoint is set");
    if (self->active)
        condition_print(&self->condition, &answer);
    if (self->active && self->already_us != TIME_NEVER)
        text_add(&answer, " (already true; stops the next time it becomes true)");

    return true;
}

bool breakpoint_is_hit(struct breakpoint *self, const struct state *state, int64_t now_us) {
    if (!self->active)
        return false;
    if (now_us < self->checked_us) { /* the user went back */
        arm(self, state, now_us);
        return false;
    }

    /* state->now_us is the time of the last event; the state says nothing about earlier times. */
    int64_t at_us = time_max(state->now_us, self->checked_us);
    for (; self->active && at_us <= now_us;
         at_us = condition_again_us(&self->watch, state, at_us)) {
        self->true_us = condition_look(&self->watch, &self->condition, state, at_us);
        if (self->true_us == TIME_NEVER)
            self->already_us = TIME_NEVER;

        /* It stays armed while the condition is false, or has been true ever since it was set. */
        self->active = self->true_us == self->already_us;
    }

    self->checked_us = now_us;
    return !self->active;
}

struct text breakpoint_answer_hit(struct dashboard *d) {
    struct text answer = answer_begin(d);
    text_add(&answer, "until ");
    condition_print(&d->breakpoint.condition, &answer);
    text_addf(&answer, ": true at %s; Space to continue", words_clock(d->breakpoint.true_us).data);
    return answer;
}

bool breakpoint_check(struct dashboard *d, int64_t now_us) {
    /* While the past is shown, the playback checks the breakpoint instead. */
    if (d->playhead->past ||
        !breakpoint_is_hit(&d->breakpoint, dashboard_present(d)->state, now_us))
        return false;

    struct text answer = breakpoint_answer_hit(d);
    speed_set_paused(d, true);
    const int64_t late_us = engine_now_us(&d->session->engine) - d->breakpoint.true_us;
    if (late_us >= US_PER_MS)
        text_addf(&answer, "; the clock is %s further", short_time(late_us).data);

    return true;
}
