/* Moves the screen to a moment of the past, and back to the present. */
#include "tui/model/past.h"

#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"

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
