/* Playback of the history. */
#include "tui/model/playback.h"

#include "core/base/time.h"
#include "tui/model/status_message.h"
#include "tui/model/breakpoint.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"
#include "tui/model/speed.h"

void playback_seek(struct dashboard *d, int64_t t_us) {
    d->playhead->is_playing = false;
    playhead_seek(d->playhead, t_us);
    status_message_warn_if_dropped(d, t_us);
    dashboard_update_view(d);
}

void playback_go_to_present(struct dashboard *d) {
    if (!d->playhead->is_past)
        status_message_error(d, "this is the present; , goes back in time");
    else if (playhead_go_to_present(d->playhead))
        dashboard_update_view(d);
    else
        playback_seek(d, d->playhead->last_us);
}

/* A longer gap between iterations means that the process was suspended. */
enum { PLAYBACK_STEP_MAX_US = 250000 };

/* Advances the playhead by `us` of cluster time.  At the newest event, a live run returns to the
 * present; a trace stops unless it is still loading. */
static void advance_playhead(struct dashboard *d, int64_t us) {
    struct playhead *head = d->playhead;
    const int64_t to_us = head->t_us + us;
    if (to_us >= head->last_us && playhead_go_to_present(head))
        return;

    head->is_playing = to_us < head->last_us || d->is_loading;
    playhead_seek(head, to_us);
}

void playback_advance(struct dashboard *d) {
    int64_t real_us = time_min(d->real_now_us - d->last_playback_us, PLAYBACK_STEP_MAX_US);
    d->last_playback_us = d->real_now_us;
    while (real_us > 0 && d->playhead->is_past && d->playhead->is_playing) {
        /* A breakpoint needs steps of 1 ms; automatic speed needs a quarter of a hop. */
        const uint32_t permille = speed_current_permille(d);
        const int64_t fine_us =
            d->breakpoint.is_armed ? 0 : d->view->header.cluster.timers.hop_us / 4;
        /* step_us is the real time for one step, of at least 1 ms of cluster time, at this
         * speed. */
        int64_t step_us = real_us;
        if (d->breakpoint.is_armed || d->playback_speed_permille == 0)
            step_us = time_min(real_us, time_max(fine_us, US_PER_MS) * 1000 / permille);

        real_us -= step_us;

        advance_playhead(d, step_us * permille / 1000);
        d->needs_redraw = true;
        dashboard_update_view(d);
        if (!breakpoint_poll(&d->breakpoint, d->view->state, d->now_us))
            continue;

        /* The step may have overshot.  Seeking back also stops the playback, which ends this
         * loop. */
        playback_seek(d, d->breakpoint.hit_us);
        breakpoint_report_hit(d);
    }
}
