/* Follows logs that still grow.  New lines can change the past, so the history is rebuilt; the
 * screen keeps its time, its selected member and its picked events.
 *
 * Times of events count from logs.began_us, which new lines may change.  history_until() is the
 * number of events up to and including a time.  The playhead holds the history and the screen's
 * position in it: if `past` is set, the time t_us after `folded` events.  Its last jump went to
 * event `mark`, and left `folded` at mark_end.  picked_in_lanes and picked_in_why are the
 * numbers of the events that two pages point at. */
#include "tui/model/reread.h"

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/session.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/header.h"
#include "tui/model/dashboard.h"
#include "tui/model/folds.h"
#include "tui/model/playhead.h"

/* The history that is being replaced. */
struct old_history {
    struct playhead playhead;
    struct logs_header logs;
};

/* Maps a position (a count of events) from the old history to the new one.  It keeps its time in
 * the logs, and the number of events of that same moment that follow it. */
static size_t find_count(const struct dashboard *d, const struct old_history *old, size_t count) {
    static struct event event;
    const struct history *was = &old->playhead.history, *is = &d->playhead->history;
    /* A position is known by the event before it.  For a count of 0 the number wraps around, and
     * no history has it.  `first` is the oldest event that is kept. */
    if (!history_has(was, count - 1))
        return is->first;

    const int64_t was_us = history_get(was, count - 1, &event)->t_us;
    const int64_t t_us = old->logs.began_us + was_us - d->session->header.logs.began_us;
    const size_t later = history_until(was, was_us) - count;
    const size_t before = history_until(is, t_us - 1), until = history_until(is, t_us);
    /* If that moment has too few events now, go behind all of them. */
    return until > before + later ? until - later : until;
}

/* Changes *number from an event's number in the old history to its number in the new one.
 * Returns false if there is no such event any more. */
static bool find_event(const struct dashboard *d, const struct old_history *old, size_t *number) {
    *number = find_count(d, old, *number + 1) - 1;
    return history_has(&d->playhead->history, *number);
}

/* Makes the screen show in the new history what it showed in the old one: the same member, which
 * is found by its name, the same picked events, and the same moment. */
static void restore_view(struct dashboard *d, const struct old_history *old) {
    const struct playhead *was = &old->playhead;
    struct playhead *is = d->playhead;
    const int64_t shift_us = old->logs.began_us - d->session->header.logs.began_us;
    const struct trace_header *header = &d->session->header;

    uint8_t named = 0;
    while (named < header->elect.nodes && d->selected < NODES_MAX &&
           !text_equal(header->logs.name[named], old->logs.name[d->selected]))
        named++;

    /* If the name is gone, the index stays selected as long as it is still a member's. */
    if (named < header->elect.nodes && d->selected < NODES_MAX)
        d->selected = named;
    else if (d->selected >= header->elect.nodes)
        d->selected = 0;

    /* A pick that is lost needs no care: the pages check it with history_has(). */
    (void)find_event(d, old, &d->picked_in_lanes);
    (void)find_event(d, old, &d->picked_in_why);

    if (!was->past)
        return;

    playhead_to(is, was->t_us + shift_us);
    is->playing = was->playing;
    if (was->folded < history_until(&was->history, was->t_us)) /* within one moment */
        is->folded = find_count(d, old, was->folded);
    /* If the playhead stood where the last jump had left it, it does so in the new history. */
    is->mark = was->mark;
    if (was->folded == was->mark_end && find_event(d, old, &is->mark))
        is->mark_end = is->folded;
}

/* Extends the timeline to the present, however old the last event is. */
static void reach_present(struct dashboard *d) {
    const int64_t now_us = engine_now_us(&d->session->engine);
    if (now_us <= d->playhead->last_us)
        return;
    d->playhead->last_us = now_us;
    /* The timeline compresses (folds) long quiet periods, and this one may have become long. */
    folds_reach(&d->playhead->folds, now_us, false);
}

/* If the logs have new lines, builds a new history from all their events and carries the
 * screen's position over.  Otherwise it only extends the timeline to the present. */
void reread_logs(struct dashboard *d) {
    static struct old_history old;
    static struct event event;
    struct session *session = d->session;
    old.logs = session->header.logs;
    /* session_renew() reads what has arrived, and is true if all events begin again with a new
     * header.  A browser has no files that grow. */
    if (IN_BROWSER || !session_renew(session)) {
        reach_present(d);
        return;
    }

    old.playhead = *d->playhead;
    /* `false`: logs that grow are no recording, but have a present.  It fails for lack of memory
     * only; d->over then ends the dashboard. */
    if (!playhead_open(d->playhead, &session->header, false)) {
        *d->playhead = old.playhead;
        d->over = true;
        session->err = ERR_NO_MEMORY;
        return;
    }

    d->playhead->history.bytes_max = old.playhead.history.bytes_max;
    /* The new history receives each event that is taken from the session. */
    playhead_follow(d->playhead, session);
    /* `false`: take what is there without waiting. */
    while (session_next(session, false, &event) == ENGINE_EVENT)
        continue;
    reach_present(d);
    restore_view(d, &old);
    playhead_close(&old.playhead);
    d->changed = true;
}
