/* Moves the screen to a moment of the past, and back to the present. */
#include "tui/model/past.h"

#include "base/time.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"

void go_to(struct dashboard *d, int64_t t_us) {
    d->playhead->playing = false;
    playhead_to(d->playhead, t_us);
    say_forgotten(d, t_us);
    show_moment(d);
}

void look_back(struct dashboard *d, int64_t t_us, size_t count) {
    go_to(d, t_us);
    d->playhead->t_us = time_max(d->playhead->t_us, t_us); /* it may be after the last event */
    d->playhead->folded = count;
    show_moment(d);
}

void key_now(struct dashboard *d) {
    if (!d->playhead->past) answer_refuse(d, "this is the present; , goes back in time");
    else if (playhead_now(d->playhead)) show_moment(d);
    else go_to(d, d->playhead->last_us);
}
