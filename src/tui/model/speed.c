/* The speed of the cluster's clock and, in the past, of the playback. */
#include "tui/model/speed.h"

#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/message.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/engine.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/pace.h"

enum { SOON_US = 500000 }; /* see speed_update() */

static bool runs_in_real_time(const struct dashboard *d) {
    return d->session->header.subject->runs_in_real_time;
}

/* Returns the highest speed that the lesson page allows. */
static uint32_t lesson_permille(const struct dashboard *d) {
    const int slower = d->session->runner.this_page.slow_factor;
    return slower > 0 && dashboard_shows_lesson(d) ? 1000 / (uint32_t)slower : SPEED_MAX_PERMILLE;
}

/* Returns the real time that one election hop should take.  Hops are slow in a scenario and in the
 * past.  Otherwise a round takes at most PACE_ROUND_US, and less while the user waits for the first
 * leader or for one that a queued fault targets. */
static int64_t shown_hop_us(const struct dashboard *d, const struct state *state) {
    if (lesson_permille(d) < 1000)
        return PACE_SLOW_HOP_US;
    if (d->session->runner.line_count > 0 || d->playhead->is_past)
        return PACE_HOP_US;

    const bool is_awaited = state->elections == 0 || d->pending.count > 0;
    return time_min(PACE_HOP_US,
                    (is_awaited ? PACE_QUICK_ROUND_US : PACE_ROUND_US) / state->cluster.node_count);
}

static struct pace automatic_pace(const struct dashboard *d, const struct state *state,
                                  int64_t now_us, bool may_speed_up) {
    return pace_compute(state, now_us, may_speed_up, shown_hop_us(d, state));
}

/* Returns the desired clock speed.  A real-time subject runs at real time.  Otherwise the user's
 * setting applies, if any, or else the automatic speed capped by the lesson.  Nodes with their own
 * clocks get no automatic speed. */
static struct pace desired_pace(const struct dashboard *d) {
    struct pace pace = { 1000, TIME_NEVER, 1000 };
    if (runs_in_real_time(d))
        return pace;
    if (d->speed_permille != 0)
        return (struct pace){ d->speed_permille, TIME_NEVER, d->speed_permille };

    /* Only the simulator may speed up: with threads, scheduling delays would double too. */
    const bool simulated = d->session->header.engine == ENGINE_SIM;
    const bool adapts = !d->session->engine.has_own_clocks;
    if (adapts)
        pace = automatic_pace(d, dashboard_present(d)->state, d->present_us, simulated);
    if (adapts && d->comparison != NULL) { /* use the slower of the two clusters */
        const struct state *state = history_newest_view(&d->comparison->history)->state;
        const struct pace other = automatic_pace(d, state, d->present_us, simulated);
        if (other.speed_permille < pace.speed_permille ||
            (other.speed_permille == pace.speed_permille && other.change_us < pace.change_us))
            pace = other;
    }

    const uint32_t permille_max = lesson_permille(d);
    if (pace.speed_permille > permille_max)
        pace.speed_permille = permille_max;
    if (pace.next_speed_permille > permille_max)
        pace.next_speed_permille = permille_max;

    return pace;
}

void speed_apply(struct dashboard *d) {
    d->pace = desired_pace(d);
    engine_set_speed(&d->session->engine, d->pace.speed_permille, d->pace.change_us,
                     d->pace.next_speed_permille);
}

void speed_update(struct dashboard *d) {
    /* Setting the speed wakes every node's thread, so a planned change that has moved to a later
     * time is corrected only when it is near. */
    struct pace *current = &d->pace;
    /* The engine has already applied the planned change. */
    if (current->change_us <= d->present_us)
        *current =
            (struct pace){ current->next_speed_permille, TIME_NEVER, current->next_speed_permille };
    const struct pace pace = desired_pace(d);
    const bool soon =
        current->change_us != TIME_NEVER && current->change_us - d->present_us < SOON_US;
    d->needs_redraw |= pace.speed_permille != current->speed_permille;
    /* Apply a new speed, an earlier change, or a postponed change that is now near. */
    if (pace.speed_permille != current->speed_permille || pace.change_us < current->change_us ||
        (soon && pace.change_us != current->change_us))
        speed_apply(d);
}

void speed_set(struct dashboard *d, uint32_t permille) {
    if (!d->playhead->is_past && !dashboard_require_writable(d))
        return; /* playback is allowed even with --readonly */
    /* A real-time run allows only a fixed playback speed. */
    if (runs_in_real_time(d) && (permille == 0 || !d->playhead->is_past)) {
        status_message_error(d,
                             "this cluster runs in real time; its past plays at any fixed speed");
        return;
    }

    if (d->playhead->is_past) {
        d->playback_speed_permille = permille;
    } else {
        d->speed_permille = permille;
        speed_apply(d);
    }

    if (permille == 0)
        status_message_info(d, "the speed is automatic: the clock slows down during an election");
}

uint32_t speed_current_permille(const struct dashboard *d) {
    if (!d->playhead->is_past)
        return d->pace.speed_permille;
    if (d->playback_speed_permille != 0)
        return d->playback_speed_permille;
    return runs_in_real_time(d) ? 1000
                                : automatic_pace(d, d->view->state, d->now_us, true).speed_permille;
}

void speed_describe(const struct dashboard *d, struct text *out) {
    uint32_t permille = speed_current_permille(d);
    if (permille != 1000)
        text_append(out, permille < 1000 ? "slow " : "fast ");
    /* SPEED_MIN_PERMILLE is one hundredth.  Automatic speed can be lower, and must not read 0. */
    if (permille >= SPEED_MIN_PERMILLE)
        permille -= permille % 10;
    text_appendf(out, "%s×", short_decimal(permille, 1000).data);
}

/* ---- pausing and stepping --------------------------------------------------------------- */

void speed_set_paused(struct dashboard *d, bool paused) {
    d->is_paused = paused;
    engine_pause(&d->session->engine, paused);
    /* Includes a hidden real comparison cluster. */
    if (d->comparison_cluster != NULL)
        engine_pause(&d->comparison_cluster->session.engine, paused);
}

int64_t speed_step_us(const struct dashboard *d) {
    const struct state *state = d->view->state;
    const int64_t hop_us = state->cluster.timers.hop_us;
    const struct pace pace = automatic_pace(d, state, d->now_us, true);
    /* The pace exceeds real time only in a long leaderless wait, which ends at change_us. */
    if (pace.speed_permille > 1000)
        return time_max(hop_us, time_minus(pace.change_us, d->now_us));

    const uint8_t leader = state_leader(state, d->now_us);
    /* Heartbeats are predictable only in the built-in election. */
    if (!d->lesson.has_paused_clock || !state->subject->has_known_rules || leader == NODE_NONE)
        return hop_us;

    /* A message in flight is worth a step, unless it reaches the leader within this hop. */
    for (int i = 0; i < state->in_flight_count; i++) {
        const struct state_message *flight = &state->in_flight[i];
        if (flight->message == MESSAGE_ACKNOWLEDGEMENT || flight->due_us <= d->now_us)
            continue;
        if (flight->to != leader || flight->due_us > d->now_us + hop_us)
            return hop_us;
    }

    /* The time of the next heartbeat.  The leader voted for itself when it sent the last one. */
    const int64_t heartbeat_us = state->node[leader].voted_us + state->cluster.timers.heartbeat_us;
    return time_max(hop_us, heartbeat_us + hop_us / 2 - d->now_us);
}
