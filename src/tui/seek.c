/* Simulates a run as fast as possible up to the time of --at, or back to the page of a lesson. */
#include "tui/seek.h"

#include "runtime/session/engine.h"
#include "runtime/threads/sys.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/journal.h"
#include "tui/model/lesson.h"
#include "tui/model/speed.h"
#include "tui/tui_options.h"
#include "tui/widgets/page.h"

enum {
    TURN_US = 100000, /* a key waits at most this long, */
    TURN_STEPS = 200, /* or for this many steps where real time stands still */
};

static void open_view(struct dashboard *d) {
    if (d->next->given->view != NULL)
        page_open_named(d, d->next->given->view);
}

void seek_stop(struct dashboard *d) {
    engine_jump(&d->session->engine, d->present_us);
    intake_events(d); /* the rest of this instant */
    d->seeking = false;
    if (journal_is_replaying()) {
        lesson_resume(d);
        return;
    }

    speed_apply(d);
    speed_set_paused(d, true);
    answer_clear(d);
    open_view(d);
}

/* Simulates a part of the way.  Returns false once there is nothing left to simulate. */
static bool advance(struct dashboard *d) {
    const bool replays = journal_is_replaying();
    int64_t to_us = replays ? d->present_us : d->next->given->at_us;
    if (replays && d->up_to_date && !journal_replay_step(d, &to_us))
        return false;

    engine_jump(&d->session->engine, to_us);
    intake_events(d);
    return !d->ended && (replays || !d->up_to_date);
}

void seek_continue(struct dashboard *d) {
    const int64_t until_us = clock_now_us() + TURN_US;
    for (int i = 0; i < TURN_STEPS && clock_now_us() < until_us; i++) {
        if (!advance(d)) {
            seek_stop(d);
            return;
        }
    }

    answer_with(d, "on the way to the moment that was asked for; any key stops here");
}

void seek_begin(struct dashboard *d) {
    const bool first = d->next->number == 1;
    journal_begin_run(d);
    if (journal_is_replaying() || (first && d->live && d->next->given->has_at)) {
        d->seeking = true;
        d->first_start = false;
        seek_continue(d);
        return;
    }

    if (d->live)
        intake_events(d);
    if (first)
        open_view(d);
}
