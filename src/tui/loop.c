/* The frame loop: takes events, keys and signals, and draws. */
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/time.h"
#include "io/interrupt.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/options.h"
#include "run/session.h"
#include "run/setup.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/subject.h"
#include "tui/draw/draw.h"
#include "tui/model/dashboard.h"
#include "tui/model/link.h"
#include "tui/model/playhead.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"
#include "tui/themes.h"
#include "view/view.h"

/* Real time. */
enum {
    FRAME_US = 66000,        /* between frames in slow motion, */
    REST_US = 100000,        /* at full speed, */
    STILL_FRAME_US = 150000, /* and while only bars drain */
    FRAME_MIN_US = 33000,    /* a key shows at once, but at most 30 times a second */
    SCENARIO_US = 10000,     /* a scenario's lines are at most this late */
    FIRST_READ_US = 300000,  /* a recording is read this long before it is shown */
    ANSWER_US = 8000000,     /* an answer stays this long, */
    REFUSAL_US = 4000000,    /* a refusal, which may soon be out of date, */
    ECHO_US = 1500000,       /* and an echo, which is in the log, too */
};
enum { KEYS_PER_TURN = 512, EVENTS_PER_TURN = 5000 };

static struct {
    int64_t drawn_us, taken_us; /* real time of the last frame and the last events */
    struct cast *cast;          /* NULL: nothing is recorded */
    bool unpainted;             /* the terminal was not ready for the last frame */
    bool searching;             /* see wrong_continue() */
    int64_t opening_us; /* see dashboard_run(); -1 once the recording is there, or after a key */
} loop;

/* ---- events ----------------------------------------------------------------------------- */

/* False: no more for now. */
static bool take_event(struct dashboard *d) {
    struct event event;
    const int64_t shown_us = d->playhead->t_us;
    const enum engine_answer answer = session_next(d->session, false, &event);
    if (d->playhead->t_us != shown_us) say_forgotten(d, shown_us);
    d->up_to_date = answer == ENGINE_IDLE;
    if (answer == ENGINE_EVENT) {
        recorder_event(d->branch->recorder, &event, present_view(d));
        d->changed = true;
        if (event.kind == EVENT_EXPECT && !d->reading) {
            if (!event.met) answer_refuse(d, "not met: %s", event.statement);
            else if (event.scenario_line == 0) answer_with(d, "met: %s", event.statement);
        }
        return !breakpoint_check(d, event.t_us);
    }
    if (answer == ENGINE_TIME || answer == ENGINE_IDLE) return answer == ENGINE_TIME;

    if (!d->reading) {
        d->over = d->session->err != ERR_NONE;
        d->changed |= !d->ended;
        d->ended = true;
    } else if (d->session->info.text[0] != '\0') { /* a recording is shown up to its mistake */
        answer_refuse(d, "%s", d->session->info.text);
    }
    d->reading = false;
    return false;
}

void take_events(struct dashboard *d) {
    loop.taken_us = d->real_us;
    if (session_follows(d->session)) follow_logs(d);
    if (d->seek.active) engine_jump(&d->session->engine, d->seek.to_us);
    for (int i = 0; i < EVENTS_PER_TURN && take_event(d); i++) continue;

    /* Time alone is worth a frame if something moves, or if a paused clock shows it exactly. */
    const int64_t now_us = d->ended ? d->present_us : engine_now_us(&d->session->engine);
    if (now_us != d->present_us)
        d->changed |= d->branch->paused || d->real_us - loop.drawn_us >= STILL_FRAME_US ||
                      view_any_travels(present_view(d), d->present_us);
    d->present_us = time_max(now_us, present_view(d)->state->now_us);

    lesson_follow(d);
    if (!d->ended && !d->playhead->recorded) pace_update(d);
    show_moment(d);
    if (!d->ended) breakpoint_check(d, d->present_us);
}

/* Moves the playhead of a trace to where it opens: the time asked for, or just before a violation.
 * It tries again while that is not read yet. */
static void go_to_opening(struct dashboard *d) {
    if (loop.opening_us == 0) {
        if (!playhead_before_violation(d->playhead)) return;
        answer_with(d, "the step before things go wrong: . steps forward, Space plays");
    } else if (loop.opening_us > 0) {
        playhead_to(d->playhead, loop.opening_us);
        if (d->reading && d->playhead->last_us <= loop.opening_us) return;
    }
    loop.opening_us = -1;
}

/* ---- keys and signals ------------------------------------------------------------------- */

static void end_by_signal(struct dashboard *d, int signal) {
    if (signal == 0) return;
    d->over = true;
    d->code = EXIT_SIGNAL_BASE + signal;
}

/* Gives the terminal back and stops until the shell continues the process. */
static void suspend(struct dashboard *d) {
    const bool pauses = d->session->engine.own_clocks && !d->branch->paused; /* they would run on */
    if (pauses) set_paused(d, true);
    display_suspend();
    if (pauses) set_paused(d, false);

    const int signal = display_take_signals().ending;
    end_by_signal(d, signal);
    if (signal == 0) display_resume(); /* else the terminal is no longer ours */
    d->changed = true;
}

void key_suspend(struct dashboard *d) {
    if (display_has_terminal()) suspend(d);
    else answer_refuse(d, "--no-terminal: there is none to give back");
}

/* Reads them all first: those typed after `q` must not go to the shell. */
static void take_keys(struct dashboard *d) {
    static struct term_key keys[KEYS_PER_TURN];
    int count = 0;
    for (; count < KEYS_PER_TURN; count++) {
        keys[count] = display_read();
        if (keys[count].code == CODE_LOST) end_by_signal(d, SIGHUP);
        if (keys[count].code == CODE_NONE || d->over) break;
        loop.opening_us = -1;
    }
    for (int i = 0; i < count && !d->over; i++) key_press(d, &keys[i]);
}

/* ---- frames ----------------------------------------------------------------------------- */

/* A script's `resize` goes before --size, and that before the display's own. */
static void find_size(struct dashboard *d) {
    display_size(&d->rows, &d->cols);
    const struct option_size own = { (uint64_t)d->cols, (uint64_t)d->rows };
    const struct option_size size = options_size(d->next->given, "size", own);

    d->rows = d->resized.row > 0 ? d->resized.row : (int)size.rows;
    d->cols = d->resized.col > 0 ? d->resized.col : (int)size.columns;
}

static void draw(struct dashboard *d) {
    if ((!d->changed && !loop.unpainted) || d->real_us - loop.drawn_us < FRAME_MIN_US) return;
    find_size(d);
    const bool caught_up = worlds_follow(d);
    screen_draw(d);
    loop.unpainted = !display_draw(&d->cells, d->theme);
    loop.drawn_us = clock_now_us();
    if (loop.cast != NULL) cast_frame(loop.cast, &d->cells, d->theme, loop.drawn_us);
    d->changed = !caught_up;
}

static int64_t answer_ends_us(const struct dashboard *d) {
    if (d->answer[0] == '\0') return TIME_NEVER;
    if (d->answer_echo) return d->answered_us + ECHO_US;
    return d->answered_us + (d->answer_bad ? REFUSAL_US : ANSWER_US);
}

/* Until something is due; -1: for ever, so that an idle screen costs nothing. */
static int wait_ms(const struct dashboard *d) {
    if (d->reading || d->session->engine.behind || d->seek.active) return 0;
    if (loop.searching && !clock_is_still()) return 0;
    const int64_t frame_us = speed_now(d) < 1000 ? FRAME_US : REST_US;
    int64_t due_us = answer_ends_us(d);
    if (d->changed || loop.unpainted) due_us = time_min(due_us, loop.drawn_us + FRAME_MIN_US);
    if (!d->ended && !d->playhead->recorded) { /* even paused: events of a step still come */
        const bool plays = !d->branch->paused && d->session->player.count > 0;
        due_us = time_min(due_us, loop.taken_us + (plays ? SCENARIO_US : frame_us));
    }
    if (d->playhead->playing) due_us = time_min(due_us, d->played_us + frame_us);
    if (d->scripted) due_us = time_min(due_us, d->real_us + FRAME_MIN_US);
    if (due_us == TIME_NEVER) return -1;
    return (int)((time_max(due_us - d->real_us, 0) + US_PER_MS - 1) / US_PER_MS);
}

static void turn(struct dashboard *d) {
    const bool keys = display_wait(wait_ms(d));
    d->real_us = clock_now_us();

    const struct display_signals signals = display_take_signals();
    if (signals.ending != 0) end_by_signal(d, signals.ending);
    else if (signals.stop) suspend(d);
    else if (signals.continued) display_resume();
    d->changed |= signals.resized || signals.continued;
    if (d->over) return;

    if (d->reading) {
        take_events(d);
        go_to_opening(d);
        show_moment(d);
    } else if (d->seek.active) {
        seek_continue(d);
    } else if (!d->playhead->recorded) {
        take_events(d);
    }
    play_past(d);
    if (keys) take_keys(d);
    playlist_follow(d);

    if (d->real_us >= answer_ends_us(d)) answer_begin(d, false);
    if (!d->over) draw(d);
    if (!d->seek.active) script_play(d);
    loop.searching = !d->over && wrong_continue(d);
}

/* ---- open, run, close ------------------------------------------------------------------- */

bool dashboard_open(struct dashboard *d, struct session *session, struct next_run *next) {
    const struct options *options = &next->options;
    memset(d, 0, offsetof(struct dashboard, cells));
    memset(&loop, 0, sizeof loop);
    d->branch = &d->branches.branch[0];
    d->session = d->branch->session = session;
    d->playhead = &d->branch->playhead;
    d->branches.count = 1;
    d->next = next;
    if (next->number == 1) {
        d->theme = (enum theme)options_word_index(options, "theme", THEME_DARK);
        if (options_has(options, "no-color")) d->theme = THEME_MONO;
        d->theme_chosen = options_has(options, "theme") || d->theme == THEME_MONO;
        d->projector = options_has(options, "projector");
    }
    d->ascii = options_has(options, "ascii");
    d->readonly = options_has(options, "readonly");
    d->scripted = options_has(options, "keys");
    d->live = !session->recorded || session_follows(session);
    d->reading = !d->live;
    d->past_speed_permille = (uint32_t)options_speed_permille(options, "speed", 1000);
    d->branch->speed_permille = d->past_speed_permille;
    pages_reset(d);

    d->branch->recorder = calloc(1, sizeof *d->branch->recorder);
    if (d->branch->recorder == NULL || !playhead_open(d->playhead, &session->header, !d->live)) {
        free(d->branch->recorder);
        return false;
    }
    d->playhead->history.bytes_max = (size_t)options_bytes(options, "memory", HISTORY_BYTES_MAX);
    playhead_follow(d->playhead, session);
    pace_apply(d);
    show_moment(d);
    return true;
}

void dashboard_close(struct dashboard *d) {
    page_home(d);
    worlds_close(d);
    branches_drop(d, 0);
}

/* Reads it for a moment before it is shown. */
static void open_trace(struct dashboard *d, int64_t at_us) {
    const int64_t until_us = clock_now_us() + FIRST_READ_US;
    while (d->reading && clock_now_us() < until_us) take_events(d);
    loop.opening_us = at_us;
    playhead_to(d->playhead, 0);
    go_to_opening(d);
    d->playhead->playing = loop.opening_us == 0; /* until something goes wrong */
    show_moment(d);
}

int dashboard_run(struct dashboard *d, int64_t at_us, const char *warning, struct cast *cast) {
    const bool first = d->next->number == 1;
    struct err_info info = { "" };
    if (!d->live && d->session->header.subject == SUBJECT_LOGS) open_logs(d, at_us);
    else if (!d->live) open_trace(d, at_us);
    if (d->session->err != ERR_NONE) return EXIT_HOLDS;
    if (signals_pending() != 0) return EXIT_SIGNAL_BASE + signals_pending();
    const enum err err = display_open(!options_has(d->next->given, "no-terminal"), &info);
    if (err != ERR_NONE) return setup_fail(err, &info);
    end_by_signal(d, signals_pending()); /* it came just before the display's handlers */

    d->ascii |= !display_is_unicode();
    find_size(d);
    d->real_us = d->answered_us = d->played_us = clock_now_us();
    loop.drawn_us = d->real_us - FRAME_MIN_US;
    loop.cast = cast;
    d->changed = true;
    d->first_start = first && !d->session->recorded && !d->readonly && !d->scripted &&
                     d->session->player.count == 0;
    if (first && *warning != '\0') {
        answer_refuse(d, "%s", warning);
        d->answered_us += ANSWER_US; /* it is unexpected: keep it longer */
    }
    if (d->next->two_worlds) key_worlds(d);
    actions_begin(d);
    seek_begin(d);
    draw(d);

    while (!d->over) turn(d);
    /* A signal may have made a write fail before the loop saw it. */
    end_by_signal(d, display_take_signals().ending);
    display_close();
    script_report(d);
    return d->code;
}
