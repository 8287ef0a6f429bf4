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
#include "tui/model/touch.h"

/* Starts watching the condition at now_us.  If it is already true, only its next change to true is
 * a hit. */
static void arm(struct breakpoint *self, const struct state *state, int64_t now_us) {
    self->is_armed = true;
    self->last_check_us = now_us;
    condition_watch_init(&self->watch, state);
    self->already_true_since_us = condition_poll(&self->watch, &self->condition, state, now_us);
}

bool breakpoint_handle_command(struct dashboard *d, const char *arguments,
                               struct statement_error *error) {
    struct breakpoint *self = &d->breakpoint;
    struct condition condition;
    if (text_equal(arguments, "off")) {
        self->is_armed = false;
    } else if (*arguments != '\0') {
        if (!condition_parse(arguments, d->view->node_count, &condition, error) ||
            !condition_check_known(&condition, d->view->header.subject, error))
            return false;
        self->condition = condition;
        arm(self, d->view->state, d->now_us);
    }

    struct text message = status_message_begin(d);
    text_append(&message, self->is_armed ? "the clock stops when: " : "no breakpoint is set");
    if (self->is_armed)
        condition_print(&self->condition, &message);
    if (self->is_armed && self->already_true_since_us != TIME_NEVER)
        text_append(&message, " (already true; stops the next time it becomes true)");

    return true;
}

bool breakpoint_poll(struct breakpoint *self, const struct state *state, int64_t now_us) {
    if (!self->is_armed)
        return false;
    if (now_us < self->last_check_us) { /* the user moved back in time */
        arm(self, state, now_us);
        return false;
    }

    /* The state is valid only from its last event, at state->now_us. */
    int64_t at_us = time_max(state->now_us, self->last_check_us);
    for (; self->is_armed && at_us <= now_us;
         at_us = condition_recheck_us(&self->watch, state, at_us)) {
        self->hit_us = condition_poll(&self->watch, &self->condition, state, at_us);
        if (self->hit_us == TIME_NEVER)
            self->already_true_since_us = TIME_NEVER;

        /* Stay armed while the condition is false, or has been true since it was set. */
        self->is_armed = self->hit_us == self->already_true_since_us;
    }

    self->last_check_us = now_us;
    return !self->is_armed;
}

struct text breakpoint_report_hit(struct dashboard *d) {
    struct text message = status_message_begin(d);
    text_append(&message, "until ");
    condition_print(&d->breakpoint.condition, &message);
    text_appendf(&message, ": true at %s%s", compact_clock(d->breakpoint.hit_us).data,
                 if_keyboard("; Space to continue"));
    return message;
}

bool breakpoint_check(struct dashboard *d, int64_t now_us) {
    /* While the past is shown, the playback checks the breakpoint instead. */
    if (d->playhead->is_past ||
        !breakpoint_poll(&d->breakpoint, dashboard_present(d)->state, now_us))
        return false;

    struct text message = breakpoint_report_hit(d);
    speed_set_paused(d, true);
    const int64_t late_us = engine_now_us(&d->session->engine) - d->breakpoint.hit_us;
    if (late_us >= US_PER_MS)
        text_appendf(&message, "; the clock stopped %s later", short_time(late_us).data);

    return true;
}
