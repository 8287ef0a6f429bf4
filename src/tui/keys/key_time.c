/* Key handlers that pause, step, change the speed and move through the history. */
#include "tui/keys/key_time.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/scenario/runner_page.h"
#include "core/trace/subject.h"
#include "runtime/session/engine.h"
#include "runtime/session/session.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/pace.h"
#include "tui/model/playhead.h"
#include "tui/model/speed.h"
#include "tui/model/touch.h"

#define PAUSED_BY_LESSON "this page has stopped the clock; it runs again when the lesson continues"

void key_change_speed(struct dashboard *d) {
    static const uint32_t speeds[] = { SPEED_MIN_PERMILLE, 20, 50, 100, 200, 500, 1000, 2000, 5000,
                                       SPEED_MAX_PERMILLE };
    /* `now` is the effective speed, even if automatic.  `slower` and `faster` stay 0 at the ends of
     * the list; do not pass that to speed_set(), where 0 means automatic. */
    const uint32_t now = speed_current_permille(d);
    uint32_t slower = 0, faster = 0;

    for (size_t i = 0; i < COUNT_OF(speeds); i++) {
        if (speeds[i] < now)
            slower = speeds[i];
        if (speeds[i] > now && faster == 0)
            faster = speeds[i];
    }

    const uint32_t next = d->last_key == '+' ? faster : slower;
    if (d->last_key == '=')
        speed_set(d, 0);
    else if (next != 0)
        speed_set(d, next);
    else
        status_message_error(d, d->last_key == '+' ? "10× is the maximum speed"
                                                   : "0.01× is the minimum speed");
}

void key_jump(struct dashboard *d) {
    const enum jump_target to = d->last_key == ',' || d->last_key == '.' ? JUMP_EVENT : JUMP_MARK;
    const bool forward = d->last_key == '.' || d->last_key == '>';
    const char *noun = to == JUMP_MARK ? "mark" : "event";
    if (playhead_jump(d->playhead, to, forward, d->present_us))
        dashboard_update_view(d);
    else if (!forward)
        status_message_error_no_earlier(d, text_temp("no earlier %s", noun));
    else if (!d->playhead->is_past)
        status_message_error(d, "this is the present; , goes back in time");
    else if (d->is_live)
        status_message_error(d, "no later %s yet%s", noun, if_keyboard("; n returns to now"));
    else
        status_message_error(d, "no later %s%s", noun, d->is_loading ? " has been read yet" : "");
}

void key_pause(struct dashboard *d) {
    struct playhead *head = d->playhead;
    if (head->is_past) {
        head->is_playing = !head->is_playing;
        if (head->is_playing && !d->is_live && head->t_us >= head->last_us)
            playhead_seek(head, 0);
        /* Playback measures real time from here. */
        d->last_playback_us = d->real_now_us;
        dashboard_update_view(d);
    } else if (d->lesson.has_paused_clock) {
        status_message_error(d, PAUSED_BY_LESSON);
    } else if (dashboard_require_writable(d)) {
        speed_set_paused(d, !d->is_paused);
        if (d->is_paused && d->session->header.subject->runs_in_real_time)
            status_message_info(
                d,
                "all nodes are stopped, but their own clocks keep running, so timeouts may expire");
    }
}

void key_step(struct dashboard *d) {
    /* d->key is '.', which key_jump() treats as one event forward.  A lesson page that pauses the
     * clock allows a step only if it asks for this key. */
    if (d->playhead->is_past) {
        key_jump(d);
    } else if (d->session->header.subject->runs_in_real_time) {
        status_message_error(d, "this cluster can be stepped only through its past: , goes back");
    } else if (d->lesson.has_paused_clock && !runner_page_has_key(&d->session->runner, ".")) {
        status_message_error(d, PAUSED_BY_LESSON);
    } else if (dashboard_require_writable(d)) {
        if (d->is_paused)
            engine_run_for(&d->session->engine, speed_step_us(d));
        else
            status_message_error(d, "the clock is running%s",
                                 if_keyboard(": Space stops it, and then . steps"));
    }
}
