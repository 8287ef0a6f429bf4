/* Moves the screen to a moment of the past, plays on from there, and returns to the present. */
#include "tui/model/playback.h"

#include "core/base/time.h"
#include "tui/model/status_message.h"
#include "tui/model/breakpoint.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"
#include "tui/model/speed.h"

void past_go_to(struct dashboard *d, int64_t t_us) {
    d->playhead->playing = false;
    playhead_to(d->playhead, t_us);
    answer_if_forgotten(d, t_us);
    dashboard_update_view(d);
}

void past_leave(struct dashboard *d) {
    if (!d->playhead->past)
        answer_refuse(d, "this is the present; , goes back in time");
    else if (playhead_now(d->playhead))
        dashboard_update_view(d);
    else
        past_go_to(d, d->playhead->last_us);
}

/* A longer turn of the loop means that the process was suspended. */
enum { PLAY_TURN_MAX_US = 250000 };

/* Moves the playhead on by `us` of cluster time.  At the newest event it returns to the present;
 * in a trace it stops there, unless more is still being read. */
static void advance_playhead(struct dashboard *d, int64_t us) {
    struct playhead *head = d->playhead;
    const int64_t to_us = head->t_us + us;
    if (to_us >= head->last_us && playhead_now(head))
        return;

    head->playing = to_us < head->last_us || d->reading;
    playhead_to(head, to_us);
}

void past_play(struct dashboard *d) {
    int64_t real_us = time_min(d->real_us - d->played_us, PLAY_TURN_MAX_US);
    d->played_us = d->real_us;
    while (real_us > 0 && d->playhead->past && d->playhead->playing) {
        /* A breakpoint needs steps of 1 ms; automatic speed needs a quarter of a hop. */
        const uint32_t permille = speed_now(d);
        const int64_t fine_us = d->breakpoint.active ? 0 : d->view->header.elect.timers.hop_us / 4;
        /* turn_us is real time: what a step of at least 1 ms of the cluster takes at this speed. */
        int64_t turn_us = real_us;
        if (d->breakpoint.active || d->past_speed_permille == 0)
            turn_us = time_min(real_us, time_max(fine_us, US_PER_MS) * 1000 / permille);

        real_us -= turn_us;

        advance_playhead(d, turn_us * permille / 1000);
        d->changed = true;
        dashboard_update_view(d);
        if (!breakpoint_is_hit(&d->breakpoint, d->view->state, d->now_us))
            continue;

        /* The step may have gone too far.  Going back also stops the playing, and so this loop. */
        past_go_to(d, d->breakpoint.true_us);
        breakpoint_answer_hit(d);
    }
}
