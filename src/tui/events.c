/* What happens while somebody watches: events of the present, and the past played once more. */
#include "tui/dashboard.h"
#include "tui/time.h"

enum {
    EVENTS_PER_TURN = 5000,  /* a flood of events must not keep a key waiting */
    STILL_FRAME_US = 150000, /* bars drain, nothing else moves */
    FIRST_READ_US = 300000,  /* of a recording, before anything is shown */
    PLAY_MOST_US = 250000,   /* a longer turn is a suspended process: nothing is skipped */
};

/* ---- the present ----------------------------------------------------------------------------- */

/* The condition of `until` has come true: the clock, or the playing of the past, stops. */
static void stop_at_condition(struct dashboard *d) {
    const int64_t t_us = d->until.true_us;
    struct text said = answer_begin(d, false);
    until_say_hit(&d->until, &said);
    d->playhead.playing = false;
    if (d->playhead.past) return;
    set_paused(d, true);
    d->stopped_us = d->session->engine->ops->now_us(d->session->engine);
    if (d->stopped_us - t_us < US_PER_MS) return;
    text_addf(&said, "; the clock is %s further", short_time(d->stopped_us - t_us).at);
}

/* The ring is still as it was before the event: a view is folded by that. */
static void hear(struct event_sink *sink, const struct event *event) {
    struct dashboard *d = (struct dashboard *)sink; /* its first member */
    const int64_t shown_us = d->playhead.t_us;
    playhead_add(&d->playhead, event);
    if (d->playhead.t_us != shown_us) say_forgotten(d, shown_us);
}
_Static_assert(offsetof(struct dashboard, sink) == 0, "hear() finds the dashboard from its sink");

void follow_session(struct dashboard *d, struct playhead *playhead, struct session *session) {
    d->sink.put = hear;
    session->to = &d->sink;
    history_follow(&playhead->history, &session->monitor.state);
}

static void take_event(struct dashboard *d, const struct event *event) {
    recorder_event(d->recorder, event, present_view(d));
    d->changed = true;
    if (d->reading || event->kind != EVENT_EXPECT || (event->met && event->line != 0)) return;
    if (event->met) answer_with(d, "met: %s", event->text);
    else answer_refuse(d, "not met: %s", event->text);
}

/* Nothing happened since the last frame, time has passed: is that worth one? */
static bool time_shows(const struct dashboard *d) {
    return view_any_travels(present_view(d), d->present_us) ||
           d->real_us - d->drawn_us >= STILL_FRAME_US;
}

static void take_time(struct dashboard *d) {
    const int64_t told_us = present_view(d)->state->now_us;
    if (d->ended) {
        if (d->present_us < told_us) d->present_us = told_us;
        return;
    }
    const int64_t now_us = d->session->engine->ops->now_us(d->session->engine);
    /* where the clock stands, the screen says so to the millisecond */
    if (now_us != d->present_us && (d->paused || time_shows(d))) d->changed = true;
    d->present_us = now_us > told_us ? now_us : told_us;
}

/* Of a recording everything up to a mistake in it is there to be looked at.  Why an engine failed
 * is said by its owner. */
static bool take_end(struct dashboard *d) {
    const struct session *session = d->session;
    if (!d->reading) {
        d->over = session->err != ERR_NONE;
        if (!d->ended) d->changed = true;
        d->ended = true;
    } else if (session->info.text[0] != '\0') {
        answer_refuse(d, "%s", session->info.text);
    }
    d->reading = false;
    return false;
}

/* False: there is no more for now. */
static bool take_next(struct dashboard *d) {
    static struct event event;
    d->up_to_date = false;
    switch (session_next(d->session, false, &event)) {
    case ENGINE_EVENT:
        take_event(d, &event);
        if (d->playhead.past || !until_hit(&d->until, present_view(d)->state, event.t_us))
            return true;
        stop_at_condition(d);
        return false;
    case ENGINE_TIME: return true;
    case ENGINE_IDLE: d->up_to_date = true; return false;
    case ENGINE_END:
    case ENGINE_FAILED: return take_end(d);
    }
    UNREACHABLE();
}

void take_events(struct dashboard *d) {
    d->taken_us = d->real_us;
    if (session_follows(d->session)) follow_logs(d);
    if (d->deeds.again.goes_on) engine_sim_stand(d->session->engine, d->deeds.again.to_us);
    for (int i = 0; i < EVENTS_PER_TURN && take_next(d); i++) continue;
    take_time(d);
    lesson_follow(d);
    if (!d->ended && !d->playhead.recorded) keep_pace(d);
    show_moment(d);
    if (!d->ended && !d->playhead.past &&
        until_hit(&d->until, present_view(d)->state, d->present_us))
        stop_at_condition(d);
}

/* ---- the past -------------------------------------------------------------------------------- */

/* Real time of one step: with a condition to stop at by the millisecond; where the clock follows
 * the story by a quarter of a hop, so that no token slips by; else all at once. */
static int64_t step_us(const struct dashboard *d, uint32_t permille) {
    if (d->past_speed_permille != 0 && !d->until.active) return PLAY_MOST_US;
    int64_t cluster_us = d->view->header.elect.timers.hop_us / 4;
    if (d->until.active || cluster_us < US_PER_MS) cluster_us = US_PER_MS;
    return cluster_us * 1000 / permille;
}

/* Of logs, long quiet is not played. */
static void skip_quiet(struct dashboard *d) {
    const struct fold *fold = folds_before(&d->playhead.folds, d->playhead.t_us);
    if (fold == NULL || d->playhead.t_us >= fold->to_us) return;
    struct text words = answer_begin(d, false);
    words_add_duration(&words, fold->to_us - d->playhead.t_us);
    text_add(&words, " skipped, in which no leader changed");
    playhead_to(&d->playhead, fold->to_us);
}

void play_past(struct dashboard *d) {
    int64_t real = d->real_us - d->played_us;
    if (real > PLAY_MOST_US) real = PLAY_MOST_US;
    d->played_us = d->real_us;
    for (int64_t step; real > 0 && d->playhead.past && d->playhead.playing; real -= step) {
        const uint32_t permille = speed_now(d);
        step = step_us(d, permille);
        if (step > real) step = real;
        if (!playhead_time(&d->playhead, step, permille)) break;
        skip_quiet(d);
        if (d->reading) d->playhead.playing = true; /* at its end: more will come */
        d->changed = true;
        show_moment(d);
        /* it may have come true behind the last event, on the way to the present */
        if (until_hit(&d->until, d->view->state, d->now_us)) {
            go_to(d, d->until.true_us);
            stop_at_condition(d);
        }
    }
}

/* ---- a recording ------------------------------------------------------------------------- */

/* Logs open held at their first incident; without one, at their end. */
static bool go_to_incident(struct dashboard *d) {
    const int64_t t_us = d->session->header.logs.incident_us;
    playhead_to(&d->playhead, t_us);
    if (d->reading && d->playhead.last_us <= t_us) return false;
    if (t_us == TIME_NEVER)
        answer_with(d, "no incident: this is the end of the logs; %s steps back", ",");
    else
        answer_with(d, "the first incident: Space plays it; %s steps, %s shows the log line", ".",
                    "y");
    return true;
}

/* At the moment that was asked for, else before things go wrong; it may be read later. */
static void go_to_opening(struct dashboard *d) {
    if (d->opening_us > 0) {
        playhead_to(&d->playhead, d->opening_us);
        if (d->reading && d->playhead.last_us <= d->opening_us) return;
    } else if (d->session->header.elect.logs) {
        if (!go_to_incident(d)) return;
    } else if (playhead_before_violation(&d->playhead)) {
        answer_with(d, "the step before things go wrong: %s steps forward, Space plays", ".");
    } else {
        return;
    }
    d->opening_us = -1;
}

void read_recording(struct dashboard *d) {
    if (!d->reading) return;
    take_events(d);
    if (d->opening_us >= 0) go_to_opening(d);
    show_moment(d);
}

void open_recording(struct dashboard *d, int64_t at_us) {
    const struct engine *engine = d->session->engine;
    const int64_t until_us = clock_now_us() + FIRST_READ_US;
    d->opening_us = at_us;
    while (d->reading && (engine->read_permille == 1000 || clock_now_us() < until_us)) {
        take_events(d);
    }
    playhead_to(&d->playhead, 0);
    go_to_opening(d);
    if (d->opening_us == 0 && !d->session->header.elect.logs)
        playhead_play(&d->playhead); /* until something goes wrong */
    d->answered_us = d->played_us = d->real_us = clock_now_us();
    show_moment(d);
}
