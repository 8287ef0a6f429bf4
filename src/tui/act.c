/* Acting on the ring: now, or in the past, where the run branches. */
#include <stdlib.h>

#include "tui/dashboard.h"
#include "tui/time.h"

bool branch_open(struct playhead *playhead, struct recorder **recorder,
                 const struct trace_header *header, bool recorded) {
    *recorder = calloc(1, sizeof **recorder);
    if (*recorder != NULL && playhead_open(playhead, header, recorded)) return true;
    free(*recorder);
    return false;
}

static void keep_place(struct dashboard *d) {
    d->branches.place[d->branches.branches.at] = (struct branch_place){
        d->playhead, d->recorder, d->played, d->paused, d->ended, d->reading, d->speed_permille,
    };
}

static void close_place(struct branch_place *place) {
    playhead_close(&place->playhead);
    free(place->recorder);
    free(place->played.scenario);
}

void branches_leave(struct dashboard *d) {
    struct branches *branches = &d->branches.branches;
    keep_place(d);
    session_stop_playing(branches->branch[0].session);
    branches->branch[0].session->to = NULL;
    for (int i = 0; i < branches->count; i++) close_place(&d->branches.place[i]);
    branches_close(branches);
}

/* ---- from one to another ------------------------------------------------------------- */

/* A recording has no clock. */
static void pause_engine(const struct dashboard *d, bool paused) {
    if (!d->playhead.recorded) d->session->engine->ops->pause(d->session->engine, paused);
}

void branch_show(struct dashboard *d, int to) {
    struct branches *branches = &d->branches.branches;
    const struct branch_place *next = &d->branches.place[to];
    REQUIRE(to >= 0 && to < branches->count);
    if (to == branches->at) return;
    pause_engine(d, true);
    keep_place(d);
    branches->at = to;
    d->session = branches->branch[to].session;
    d->playhead = next->playhead;
    d->played = next->played;
    d->playhead.past = d->playhead.recorded; /* which has nothing else */
    d->playhead.playing = false;
    d->live = !d->playhead.recorded;
    d->reading = next->reading;
    d->recorder = next->recorder;
    d->paused = next->paused;
    d->ended = next->ended;
    d->speed_permille = next->speed_permille;

    if (d->playhead.past) d->beats.picked = false; /* it would stay what it was in the other */
    d->present_us = d->session->engine->ops->now_us(d->session->engine);
    tell_pace(d);
    pause_engine(d, d->paused);
    show_moment(d);
}

static bool copy_past(struct branch_place *place, const struct playhead *from, size_t count,
                      const struct trace_header *header) {
    static struct event event;
    struct playhead *to = &place->playhead;
    if (!branch_open(to, &place->recorder, header, false)) return false;
    to->history.bytes_max = from->history.bytes_max;
    for (size_t i = 0; i < count; i++) {
        playhead_add(to, history_get(&from->history, i, &event));
        recorder_event(place->recorder, &event, history_newest(&to->history));
    }
    return true;
}

void branches_go_back(struct dashboard *d, int to, int count) {
    struct branches *branches = &d->branches.branches;
    branch_show(d, to);
    while (branches->count > count) {
        close_place(&d->branches.place[branches->count - 1]);
        branches_drop(branches);
    }
}

bool branch_here(struct dashboard *d, const struct command *did) {
    struct branches *branches = &d->branches.branches;
    const struct playhead *from = &d->playhead;
    const size_t count = shown_events(d);
    struct err_info info = { "" };
    const int to = branches_fork(branches, &from->history, count, d->now_us, did, &info);
    if (to < 0) {
        answer_refuse(d, "%s", info.text);
        return false;
    }
    struct branch_place *place = &d->branches.place[to];
    *place = (struct branch_place){ .paused = from->past ? !from->playing : d->paused,
                                    .speed_permille = d->speed_permille };
    if (!copy_past(place, from, count, &branches->branch[to].session->header)) {
        branches_drop(branches);
        answer_refuse(d, "no branch: out of memory");
        return false;
    }
    follow_session(d, &place->playhead, branches->branch[to].session);
    branch_show(d, to);
    return true;
}

static void say_branch(struct dashboard *d, const struct command *did) {
    const struct branches *branches = &d->branches.branches;
    struct text words = answer_begin(d, false);
    text_addf(&words, "branch %d: ", branches->count);
    command_print(did, &words);
    text_addf(&words, "; %sB lists all", d->paused ? "Space lets it run, " : "");
}

/* ---- one command ------------------------------------------------------------------------ */

/* The command is its own answer where there is no other. */
static void echo(struct dashboard *d, const struct command *command) {
    if (d->answer[0] != '\0') return;
    struct text words = answer_begin(d, false);
    command_print(command, &words);
    d->answer_echo = true;
}

/* False: there is no ring to do it on, and the answer says why. */
static bool find_ring(struct dashboard *d, const struct command *commands, int count) {
    if (is_reading(d)) return lesson_before_act(d, commands, count);
    if (!d->playhead.past) return true;
    if (!branch_here(d, &commands[0])) return false;
    say_branch(d, &commands[0]);
    return true;
}

bool act_on_ring(struct dashboard *d, const struct command *commands, int count) {
    const size_t noted = d->deeds.length;
    if (!d->lesson.keyed) deeds_note_commands(d, commands, count); /* else the key is noted */
    if (!find_ring(d, commands, count)) {
        deeds_take_back(d, noted);
        return false;
    }
    session_submit(d->session, commands, count);
    echo(d, &commands[0]);
    take_events(d); /* what a key did is to be seen by the next one: `K` twice, `k` then `r` */
    return true;
}
