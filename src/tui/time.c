/* Keys of the clock and of the playhead. */
#include "tui/dashboard.h"
#include "tui/time.h"

#include "tui/worlds.h"
#include "tui/view/pace.h"

/* A change that is told ahead is told anew, when it has moved, no sooner than this before it: every
 * telling wakes the threads of all nodes. */
enum { SOON_US = 500000 };

static const uint32_t speeds[] = { SPEED_MIN_PERMILLE, 20, 50, 100, 200, 500, 1000, 2000, 5000,
                                   SPEED_MAX_PERMILLE };
enum { SPEEDS = sizeof speeds / sizeof speeds[0] };

/* Anybody may play the past; the cluster's clock belongs to whoever may act. */
static bool may_use_clock(struct dashboard *d) {
    return d->playhead.past || may_act(d);
}

static bool runs_in_real_time(const struct dashboard *d) {
    return d->session->header.elect.system || d->session->header.elect.logs;
}

static int64_t hop_shown_us(const struct dashboard *d) {
    const bool slowly = d->projector || lesson_permille(d) < 1000;
    return slowly ? PACE_PROJECTOR_HOP_US : PACE_HOP_US;
}

static struct pace pace_of_story(const struct dashboard *d) {
    if (runs_in_real_time(d)) return (struct pace){ 1000, TIME_NEVER, 1000 };
    if (d->speed_permille != 0)
        return (struct pace){ d->speed_permille, TIME_NEVER, d->speed_permille };
    if (d->session->engine->own_clocks) return (struct pace){ 1000, TIME_NEVER, 1000 };
    const bool simulated = d->session->header.engine == ENGINE_SIM;
    struct pace pace = pace_of(present_view(d)->state, d->present_us, simulated, hop_shown_us(d));
    if (d->beside == NULL) return pace;
    /* of two worlds the one in which more happens */
    const struct view *view = history_newest(&d->beside->history);
    const struct pace other = pace_of(view->state, d->present_us, simulated, hop_shown_us(d));
    if (other.permille < pace.permille) return other;
    if (other.permille == pace.permille && other.change_us < pace.change_us) return other;
    return pace;
}

/* A page of a lesson may want it slower than the story does. */
static struct pace wanted_pace(const struct dashboard *d) {
    struct pace pace = pace_of_story(d);
    if (d->speed_permille != 0 || runs_in_real_time(d)) return pace;
    const uint32_t most = lesson_permille(d);
    if (pace.permille > most) pace.permille = most;
    if (pace.then > most) pace.then = most;
    return pace;
}

void tell_pace(struct dashboard *d) {
    struct engine *engine = d->session->engine;
    d->pace = wanted_pace(d);
    if (d->session->recorded) return;
    engine->ops->speed(engine, d->pace.permille, d->pace.change_us, d->pace.then);
}

void keep_pace(struct dashboard *d) {
    struct pace *told = &d->pace;
    if (told->change_us <= d->present_us)
        *told = (struct pace){ told->then, TIME_NEVER, told->then };
    const struct pace pace = wanted_pace(d);
    const bool soon = told->change_us != TIME_NEVER && told->change_us - d->present_us < SOON_US;
    if (pace.permille == told->permille && pace.change_us >= told->change_us &&
        (pace.change_us == told->change_us || !soon))
        return;
    if (pace.permille != told->permille) d->changed = true;
    tell_pace(d);
}

bool set_speed(struct dashboard *d, uint32_t permille) {
    const bool automatic = permille == 0;
    if (!automatic && (permille < SPEED_MIN_PERMILLE || permille > SPEED_MAX_PERMILLE))
        return false;
    if (!may_use_clock(d)) return true; /* the answer says why not */
    if (d->session->header.elect.system && (automatic || !d->playhead.past)) {
        answer_refuse(d, "a real system runs in real time; its past plays at any fixed speed");
        return true;
    }
    if (d->playhead.past) {
        d->past_speed_permille = permille;
    } else {
        d->speed_permille = permille;
        tell_pace(d);
    }
    if (automatic && !runs_in_real_time(d))
        answer_with(d, "the clock follows the story: slow while a leader is elected");
    return true;
}

uint32_t speed_now(const struct dashboard *d) {
    if (!d->playhead.past) return d->pace.permille;
    if (d->past_speed_permille != 0) return d->past_speed_permille;
    if (runs_in_real_time(d)) return 1000;
    return pace_of(d->view->state, d->now_us, true, hop_shown_us(d)).permille;
}

void add_speed_words(const struct dashboard *d, struct text *out) {
    const uint32_t permille = speed_now(d);
    if (permille != 1000) text_add(out, permille < 1000 ? "slow " : "fast ");
    text_add_uint(out, permille / 1000);
    if (permille % 1000 != 0) {
        text_addf(out, ".%u", permille % 1000 / 100);
        if (permille % 100 != 0) text_add_uint(out, permille % 100 / 10);
        if (permille < SPEED_MIN_PERMILLE) text_add_uint(out, permille);
    }
    text_add(out, "×");
}

void key_automatic(struct dashboard *d, int code) {
    (void)code;
    (void)set_speed(d, 0);
}

void key_faster(struct dashboard *d, int code) {
    (void)code;
    for (int i = 0; i < SPEEDS; i++) {
        if (speeds[i] <= speed_now(d)) continue;
        (void)set_speed(d, speeds[i]);
        return;
    }
    answer_refuse(d, "10× is as fast as it goes");
}

void key_slower(struct dashboard *d, int code) {
    (void)code;
    for (int i = SPEEDS; i-- > 0;) {
        if (speeds[i] >= speed_now(d)) continue;
        (void)set_speed(d, speeds[i]);
        return;
    }
    answer_refuse(d, "0.01× is as slow as it goes");
}

/* ---- the clock, or playing the past ---------------------------------------------------- */

void set_paused(struct dashboard *d, bool paused) {
    if (session_follows(d->session)) { /* the cluster runs on, the picture stays */
        go_to(d, d->present_us);
        return;
    }
    d->paused = paused;
    d->session->engine->ops->pause(d->session->engine, paused);
    if (worlds_second(d) != NULL) beside_pause(worlds_second(d), paused);
}

void key_pause(struct dashboard *d, int code) {
    (void)code;
    if (d->playhead.past) {
        playhead_play(&d->playhead);
        d->played_us = d->real_us;
        show_moment(d);
    } else if (d->lesson.holds) {
        lesson_refuse_clock(d);
    } else if (session_follows(d->session) || may_use_clock(d)) {
        set_paused(d, !d->paused);
        if (d->paused && d->session->header.elect.system)
            answer_with(d, "all members are frozen, but their clocks run on: time-outs may pass");
    }
}

/* ---- the playhead ------------------------------------------------------------------------ */

static void jump(struct dashboard *d, enum jump to, bool forward) {
    if (!playhead_jump(&d->playhead, to, forward, d->present_us)) {
        struct text words = answer_begin(d, true);
        playhead_say_none(&d->playhead, to, forward, &words);
        if (forward && d->reading) text_add(&words, " so far: the file is still read");
    }
    show_moment(d);
}

/* Until the leader's next heartbeat is half a hop on its way; 0: something else may come first. */
static int64_t quiet_us(const struct dashboard *d, int64_t hop_us) {
    const struct state *state = d->view->state;
    const uint8_t leader = state_leader(state, d->now_us);
    if (state->elect.programs || leader == NODE_NONE) return 0;
    for (int i = 0; i < state->flight_count; i++) { /* one that is back within the hop is over */
        const struct state_flight *flight = &state->flight[i];
        if (flight->message == MESSAGE_HOPACK || flight->due_us <= d->now_us) continue;
        if (flight->to != leader || flight->due_us > d->now_us + hop_us) return 0;
    }
    return state->node[leader].beat_us + state->elect.timers.heartbeat_us + hop_us / 2 - d->now_us;
}

/* One hop; where nobody leads and nothing happens, until shortly before somebody stands.  A lesson
 * that asks for steps has none in which nothing is seen. */
static int64_t step_us(const struct dashboard *d) {
    const int64_t hop_us = d->view->header.elect.timers.hop_us;
    const struct pace pace = pace_of(d->view->state, d->now_us, true, hop_shown_us(d));
    int64_t wait_us = d->lesson.holds ? quiet_us(d, hop_us) : 0;
    if (pace.permille > 1000) wait_us = time_minus(pace.change_us, d->now_us);
    return wait_us > hop_us ? wait_us : hop_us;
}

void key_step(struct dashboard *d, int code) {
    if (d->playhead.past) {
        jump(d, JUMP_EVENT, true);
    } else if (d->session->header.elect.system) {
        answer_refuse(d, "a real system has steps only in its past: %s goes back", ",");
    } else if (d->lesson.holds && !player_page_has_key(&d->session->player, code_name(code))) {
        lesson_refuse_clock(d);
    } else if (!d->paused) {
        if (may_use_clock(d))
            answer_refuse(d, "the clock runs: Space stops it, then %s steps", ".");
    } else if (may_use_clock(d)) {
        d->session->engine->ops->let(d->session->engine, step_us(d));
    }
}

void key_back(struct dashboard *d, int code) {
    (void)code;
    jump(d, JUMP_EVENT, false);
}

void key_mark_before(struct dashboard *d, int code) {
    (void)code;
    jump(d, JUMP_MARK, false);
}

void key_mark_after(struct dashboard *d, int code) {
    (void)code;
    jump(d, JUMP_MARK, true);
}

void key_now(struct dashboard *d, int code) {
    (void)code;
    if (!d->playhead.past) {
        answer_refuse(d, "this is the present; %s goes back in time", ",");
        return;
    }
    if (!playhead_now(&d->playhead)) go_to(d, d->playhead.last_us);
    show_moment(d);
}

void go_to(struct dashboard *d, int64_t t_us) {
    d->playhead.playing = false;
    playhead_to(&d->playhead, t_us);
    say_forgotten(d, t_us);
    show_moment(d);
}

void say_forgotten(struct dashboard *d, int64_t t_us) {
    if (!d->playhead.past || t_us >= history_from_us(&d->playhead.history)) return;
    answer_with(d, "that moment is forgotten; this is the oldest that --memory keeps");
}
