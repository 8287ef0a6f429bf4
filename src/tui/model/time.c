/* The cluster's clock, playing the past, and the breakpoint that stops either. */
#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "election/message.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/session.h"
#include "scenario/condition.h"
#include "scenario/player.h"
#include "trace/header.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "tui/model/dashboard.h"
#include "tui/model/folds.h"
#include "tui/model/playhead.h"
#include "tui/terminal/display.h"
#include "why/words.h"

enum {
    SOON_US = 500000,         /* see pace_update() */
    PLAY_TURN_MAX_US = 250000 /* a longer turn means that the process was suspended */
};

/* ---- speed ------------------------------------------------------------------------------ */

static bool runs_in_real_time(const struct dashboard *d) {
    return !subject_info[d->session->header.subject].can_be_simulated;
}

/* The highest speed that the page of a lesson allows. */
static uint32_t lesson_permille(const struct dashboard *d) {
    const int slower = d->session->player.this_page.slower;
    return slower > 0 && is_reading(d) ? 1000 / (uint32_t)slower : SPEED_MAX_PERMILLE;
}

static struct pace automatic_pace(const struct dashboard *d, const struct state *state,
                                  int64_t now_us, bool hurries) {
    const bool slowly = d->projector || lesson_permille(d) < 1000;
    return pace_of(state, now_us, hurries, slowly ? PACE_PROJECTOR_HOP_US : PACE_HOP_US);
}

static struct pace wanted_pace(const struct dashboard *d) {
    struct pace pace = { 1000, TIME_NEVER, 1000 };
    if (runs_in_real_time(d)) return pace;
    if (d->branch->speed_permille != 0)
        return (struct pace){ d->branch->speed_permille, TIME_NEVER, d->branch->speed_permille };

    const bool simulated = d->session->header.engine == ENGINE_SIM;
    const bool adapts = !d->session->engine.own_clocks;
    if (adapts) pace = automatic_pace(d, present_view(d)->state, d->present_us, simulated);
    if (adapts && d->second != NULL) { /* of two worlds the slower one counts */
        const struct state *state = history_newest(&d->second->history)->state;
        const struct pace other = automatic_pace(d, state, d->present_us, simulated);
        if (other.permille < pace.permille ||
            (other.permille == pace.permille && other.change_us < pace.change_us))
            pace = other;
    }
    const uint32_t most = lesson_permille(d);
    if (pace.permille > most) pace.permille = most;
    if (pace.then > most) pace.then = most;
    return pace;
}

void pace_apply(struct dashboard *d) {
    d->pace = wanted_pace(d);
    engine_speed(&d->session->engine, d->pace.permille, d->pace.change_us, d->pace.then);
}

/* Setting the speed wakes every node's thread, so a planned change that has moved to a later time
 * is corrected only when it is near. */
void pace_update(struct dashboard *d) {
    struct pace *set = &d->pace;
    if (set->change_us <= d->present_us) *set = (struct pace){ set->then, TIME_NEVER, set->then };
    const struct pace pace = wanted_pace(d);
    const bool soon = set->change_us != TIME_NEVER && set->change_us - d->present_us < SOON_US;
    d->changed |= pace.permille != set->permille;
    if (pace.permille != set->permille || pace.change_us < set->change_us ||
        (soon && pace.change_us != set->change_us))
        pace_apply(d);
}

void set_speed(struct dashboard *d, uint32_t permille) {
    if (!d->playhead->past && !may_act(d)) return; /* even --readonly may play the past */
    if (subject_info[d->session->header.subject].runs_in_real_time &&
        (permille == 0 || !d->playhead->past)) {
        answer_refuse(d, "a real system runs in real time; its past plays at any fixed speed");
        return;
    }
    if (d->playhead->past) {
        d->past_speed_permille = permille;
    } else {
        d->branch->speed_permille = permille;
        pace_apply(d);
    }
    if (permille == 0 && !runs_in_real_time(d))
        answer_with(d, "the clock follows the story: slow while a leader is elected");
}

uint32_t speed_now(const struct dashboard *d) {
    if (!d->playhead->past) return d->pace.permille;
    if (d->past_speed_permille != 0) return d->past_speed_permille;
    return runs_in_real_time(d) ? 1000
                                : automatic_pace(d, d->view->state, d->now_us, true).permille;
}

void speed_say(const struct dashboard *d, struct text *out) {
    uint32_t permille = speed_now(d);
    if (permille != 1000) text_add(out, permille < 1000 ? "slow " : "fast ");
    if (permille >= SPEED_MIN_PERMILLE) permille -= permille % 10;
    text_addf(out, "%s×", short_decimal(permille, 1000).at);
}

/* + - = */
void key_speed(struct dashboard *d) {
    static const uint32_t speeds[] = { SPEED_MIN_PERMILLE, 20, 50, 100, 200, 500, 1000, 2000, 5000,
                                       SPEED_MAX_PERMILLE };
    const uint32_t now = speed_now(d);
    uint32_t slower = 0, faster = 0;
    for (size_t i = 0; i < COUNT_OF(speeds); i++) {
        if (speeds[i] < now) slower = speeds[i];
        if (speeds[i] > now && faster == 0) faster = speeds[i];
    }
    const uint32_t next = d->key == '+' ? faster : slower;
    if (d->key == '=') set_speed(d, 0);
    else if (next != 0) set_speed(d, next);
    else
        answer_refuse(d,
                      d->key == '+' ? "10× is as fast as it goes" : "0.01× is as slow as it goes");
}

/* ---- the playhead ----------------------------------------------------------------------- */

void say_forgotten(struct dashboard *d, int64_t t_us) {
    if (d->playhead->past && t_us < history_from_us(&d->playhead->history))
        answer_with(d, "that moment is forgotten; this is the oldest that --memory keeps");
}

void go_to(struct dashboard *d, int64_t t_us) {
    d->playhead->playing = false;
    playhead_to(d->playhead, t_us);
    say_forgotten(d, t_us);
    show_moment(d);
}

/* , and . go by events; < and > or the arrows by marks. */
void key_jump(struct dashboard *d) {
    const enum jump to = d->key == ',' || d->key == '.' ? JUMP_EVENT : JUMP_MARK;
    const bool forward = d->key == '.' || d->key == '>' || d->key == CODE_RIGHT;
    const char *what = to == JUMP_MARK ? "mark" : "event";
    if (playhead_jump(d->playhead, to, forward, d->present_us)) show_moment(d);
    else if (!forward) refuse_earlier(d, text_temp("no earlier %s", what));
    else if (!d->playhead->past) answer_refuse(d, "this is the present; , goes back in time");
    else if (d->live) answer_refuse(d, "no later %s yet; n returns to now", what);
    else answer_refuse(d, "no later %s%s", what, d->reading ? " has been read yet" : "");
}

void key_now(struct dashboard *d) {
    if (!d->playhead->past) answer_refuse(d, "this is the present; , goes back in time");
    else if (playhead_now(d->playhead)) show_moment(d);
    else go_to(d, d->playhead->last_us);
}

/* ---- pausing and stepping --------------------------------------------------------------- */

#define HELD_BY_LESSON "this page has stopped the clock; it runs again when the lesson goes on"

void set_paused(struct dashboard *d, bool paused) {
    if (session_follows(d->session)) { /* logs cannot be paused, but the picture can */
        go_to(d, d->present_us);
        return;
    }
    d->branch->paused = paused;
    engine_pause(&d->session->engine, paused);
    if (worlds_second(d) != NULL) engine_pause(&worlds_second(d)->session.engine, paused);
}

void key_pause(struct dashboard *d) {
    struct playhead *head = d->playhead;
    if (head->past) {
        head->playing = !head->playing;
        if (head->playing && head->recorded && head->t_us >= head->last_us) playhead_to(head, 0);
        d->played_us = d->real_us;
        show_moment(d);
    } else if (d->lesson.holds) {
        answer_refuse(d, HELD_BY_LESSON);
    } else if (session_follows(d->session) || may_act(d)) {
        set_paused(d, !d->branch->paused);
        if (d->branch->paused && subject_info[d->session->header.subject].runs_in_real_time)
            answer_with(d, "all members are frozen, but their clocks run on: time-outs may pass");
    }
}

/* One hop, unless nothing would be seen in it: without a leader, a step ends shortly before the
 * next candidacy, and in a lesson half a hop after the next heartbeat. */
static int64_t step_us(const struct dashboard *d) {
    const struct state *state = d->view->state;
    const int64_t hop_us = state->elect.timers.hop_us;
    const struct pace pace = automatic_pace(d, state, d->now_us, true);
    if (pace.permille > 1000) return time_max(hop_us, time_minus(pace.change_us, d->now_us));

    const uint8_t leader = state_leader(state, d->now_us);
    if (!d->lesson.holds || !subject_info[state->subject].has_known_rules || leader == NODE_NONE)
        return hop_us;
    for (int i = 0; i < state->flight_count; i++) { /* a token that is almost home does not count */
        const struct state_flight *flight = &state->flight[i];
        if (flight->message == MESSAGE_HOPACK || flight->due_us <= d->now_us) continue;
        if (flight->to != leader || flight->due_us > d->now_us + hop_us) return hop_us;
    }
    const int64_t heartbeat_us = state->node[leader].beat_us + state->elect.timers.heartbeat_us;
    return time_max(hop_us, heartbeat_us + hop_us / 2 - d->now_us);
}

void key_step(struct dashboard *d) {
    if (d->playhead->past) {
        key_jump(d);
    } else if (subject_info[d->session->header.subject].runs_in_real_time) {
        answer_refuse(d, "a real system has steps only in its past: , goes back");
    } else if (d->lesson.holds && !player_page_has_key(&d->session->player, ".")) {
        answer_refuse(d, HELD_BY_LESSON);
    } else if (may_act(d)) {
        if (d->branch->paused) engine_run_for(&d->session->engine, step_us(d));
        else answer_refuse(d, "the clock runs: Space stops it, then . steps");
    }
}

/* ---- the breakpoint --------------------------------------------------------------------- */

static void arm(struct breakpoint *self, const struct state *state, int64_t now_us) {
    self->active = true;
    self->checked_us = now_us;
    condition_watch(&self->watch, state);
    self->already_us = condition_look(&self->watch, &self->condition, state, now_us);
}

bool breakpoint_command(struct dashboard *d, const char *words, struct statement_error *error) {
    struct breakpoint *self = &d->breakpoint;
    struct condition condition;
    if (text_equal(words, "off")) {
        self->active = false;
    } else if (*words != '\0') {
        if (!condition_parse(words, d->view->nodes, &condition, error)) return false;
        self->condition = condition;
        arm(self, d->view->state, d->now_us);
    }
    struct text answer = answer_begin(d, false);
    text_add(&answer, self->active ? "the clock stops when: " : "no breakpoint is set");
    if (self->active) condition_print(&self->condition, &answer);
    if (self->active && self->already_us != TIME_NEVER)
        text_add(&answer, " (already true; stops the next time it becomes true)");
    return true;
}

/* Has the condition become true by now_us?  Time alone can do that after the last event. */
static bool is_hit(struct breakpoint *self, const struct state *state, int64_t now_us) {
    if (!self->active) return false;
    if (now_us < self->checked_us) { /* the user went back */
        arm(self, state, now_us);
        return false;
    }
    int64_t at_us = time_max(state->now_us, self->checked_us);
    for (; self->active && at_us <= now_us;
         at_us = condition_again_us(&self->watch, state, at_us)) {
        self->true_us = condition_look(&self->watch, &self->condition, state, at_us);
        if (self->true_us == TIME_NEVER) self->already_us = TIME_NEVER;
        self->active = self->true_us == self->already_us;
    }
    self->checked_us = now_us;
    return !self->active;
}

static struct text say_hit(struct dashboard *d) {
    struct text answer = answer_begin(d, false);
    text_add(&answer, "until ");
    condition_print(&d->breakpoint.condition, &answer);
    text_addf(&answer, ": true at %s; Space to continue", words_clock(d->breakpoint.true_us).at);
    return answer;
}

bool breakpoint_check(struct dashboard *d, int64_t now_us) {
    if (d->playhead->past || !is_hit(&d->breakpoint, present_view(d)->state, now_us)) return false;
    struct text answer = say_hit(d);
    set_paused(d, true);
    const int64_t late_us = engine_now_us(&d->session->engine) - d->breakpoint.true_us;
    if (late_us >= US_PER_MS)
        text_addf(&answer, "; the clock is %s further", short_time(late_us).at);
    return true;
}

/* ---- playing the past ------------------------------------------------------------------- */

static void advance_playhead(struct dashboard *d, int64_t us) {
    struct playhead *head = d->playhead;
    const int64_t to_us = head->t_us + us;
    if (to_us >= head->last_us && playhead_now(head)) return;
    head->playing = to_us < head->last_us || d->reading;
    playhead_to(head, to_us);
    folds_skip(d);
}

void play_past(struct dashboard *d) {
    int64_t real_us = time_min(d->real_us - d->played_us, PLAY_TURN_MAX_US);
    d->played_us = d->real_us;
    while (real_us > 0 && d->playhead->past && d->playhead->playing) {
        /* A breakpoint needs steps of 1 ms; automatic speed needs a quarter of a hop. */
        const uint32_t permille = speed_now(d);
        const int64_t fine_us = d->breakpoint.active ? 0 : d->view->header.elect.timers.hop_us / 4;
        int64_t turn_us = real_us;
        if (d->breakpoint.active || d->past_speed_permille == 0)
            turn_us = time_min(real_us, time_max(fine_us, US_PER_MS) * 1000 / permille);
        real_us -= turn_us;

        advance_playhead(d, turn_us * permille / 1000);
        d->changed = true;
        show_moment(d);
        if (!is_hit(&d->breakpoint, d->view->state, d->now_us)) continue;
        go_to(d, d->breakpoint.true_us);
        say_hit(d);
    }
}
