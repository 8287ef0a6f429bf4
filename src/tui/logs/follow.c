/* Logs that still grow: their whole past is told anew, and the screen stays where it was. */
#include "tui/logs/logs.h"

/* A place between events that outlasts their numbers. */
struct place {
    int64_t logs_us; /* on the clock of the logs; TIME_PAST: before all */
    size_t later;    /* events of that moment that come behind it */
};

/* Behind so many events. */
static struct place place_of(const struct history *history, int64_t began_us, size_t count) {
    static struct event event;
    if (!history_has(history, count - 1)) return (struct place){ TIME_PAST, 0 };
    const int64_t t_us = history_get(history, count - 1, &event)->t_us;
    return (struct place){ began_us + t_us, history_until(history, t_us) - count };
}

static size_t count_at(const struct history *history, int64_t began_us, struct place place) {
    if (place.logs_us == TIME_PAST) return history->first;
    const size_t before = history_until(history, place.logs_us - began_us - 1);
    const size_t count = history_until(history, place.logs_us - began_us);
    return count > before + place.later ? count - place.later : count;
}

/* The past that goes. */
struct old {
    struct playhead playhead;
    struct logs_header logs;
};

static size_t find_count(const struct dashboard *d, const struct old *old, size_t count) {
    return count_at(&d->playhead.history, d->session->header.logs.began_us,
                    place_of(&old->playhead.history, old->logs.began_us, count));
}

/* False: there is no such event any more. */
static bool find_event(const struct dashboard *d, const struct old *old, size_t *number) {
    *number = find_count(d, old, *number + 1) - 1;
    return history_has(&d->playhead.history, *number);
}

static uint8_t find_member(const struct dashboard *d, const struct old *old, uint8_t member) {
    const struct trace_header *header = &d->session->header;
    for (uint8_t i = 0; member < NODES_MAX && i < header->elect.nodes; i++) {
        if (text_equal(header->logs.name[i], old->logs.name[member])) return i;
    }
    return member < header->elect.nodes ? member : 0;
}

static void look_as_before(struct dashboard *d, const struct old *old) {
    const struct playhead *was = &old->playhead;
    struct playhead *is = &d->playhead;
    const int64_t shift_us = old->logs.began_us - d->session->header.logs.began_us;
    d->selected = find_member(d, old, d->selected);
    for (const struct page *const *page = logs_pages; *page != NULL; page++) {
        if ((*page)->event != NULL) (void)find_event(d, old, (*page)->event);
    }
    if (!was->past) return;
    playhead_to(is, was->t_us + shift_us);
    is->playing = was->playing;
    if (was->folded < history_until(&was->history, was->t_us)) /* within one moment */
        is->folded = find_count(d, old, was->folded);
    is->mark = was->mark;
    if (was->folded == was->mark_end && find_event(d, old, &is->mark)) is->mark_end = is->folded;
}

/* The past reaches up to the present, however long ago its last event was. */
static void reach_present(struct dashboard *d) {
    const int64_t now_us = engine_now_us(&d->session->engine);
    if (now_us <= d->playhead.last_us) return;
    d->playhead.last_us = now_us;
    folds_reach(&d->playhead.folds, now_us, false);
}

void follow_logs(struct dashboard *d) {
    static struct old old;
    static struct event event;
    struct session *session = d->session;
    old.logs = session->header.logs;
    if (!session_renew(session)) {
        reach_present(d);
        return;
    }
    old.playhead = d->playhead;
    if (!playhead_open(&d->playhead, &session->header, false)) {
        d->playhead = old.playhead;
        d->over = true;
        session->err = ERR_NO_MEMORY;
        return;
    }
    d->playhead.history.bytes_max = old.playhead.history.bytes_max;
    follow_session(d, &d->playhead, session);
    while (session_next(session, false, &event) == ENGINE_EVENT) continue;
    reach_present(d);
    look_as_before(d, &old);
    playhead_close(&old.playhead);
    d->changed = true;
}
