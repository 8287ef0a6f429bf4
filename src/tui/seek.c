/* Fast-forwards a simulation. */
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

enum {
    SLICE_US = 100000, /* maximum delay of a key */
    SLICE_STEPS = 200, /* the same limit in steps, for when real time is simulated */
};

void seek_stop(struct dashboard *d) {
    engine_jump(&d->session->engine, d->present_us);
    ingest_events(d); /* the rest of this instant */
    d->is_seeking = false;
    if (journal_is_replaying()) {
        lesson_resume(d);
        return;
    }

    speed_apply(d);
    speed_set_paused(d, true);
    status_message_clear(d);
}

/* Simulates one step.  Returns false when the target is reached. */
static bool advance(struct dashboard *d) {
    const bool replays = journal_is_replaying();
    int64_t to_us = replays ? d->present_us : d->next_run->command_line->at_us;
    if (replays && d->is_up_to_date && !journal_replay_step(d, &to_us))
        return false;

    engine_jump(&d->session->engine, to_us);
    ingest_events(d);
    return !d->has_ended && (replays || !d->is_up_to_date);
}

void seek_continue(struct dashboard *d) {
    const int64_t until_us = clock_now_us() + SLICE_US;
    for (int i = 0; i < SLICE_STEPS && clock_now_us() < until_us; i++) {
        if (!advance(d)) {
            seek_stop(d);
            return;
        }
    }

    status_message_info(d, "fast-forwarding to the requested time; any key stops here");
}

void seek_begin(struct dashboard *d) {
    const bool first = d->next_run->number == 1;
    journal_begin_run(d);
    if (journal_is_replaying() || (first && d->is_live && d->next_run->command_line->has_at)) {
        d->is_seeking = true;
        d->shows_welcome = false;
        seek_continue(d);
        return;
    }

    if (d->is_live)
        ingest_events(d);
}
