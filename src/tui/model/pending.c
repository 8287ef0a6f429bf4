/* Faults that are aimed at the leader, and wait until there is one.
 *
 * A key such as K must not be lost because an election is still under way.  But it must not strike
 * by surprise either.  So the message line tells what waits, Esc cancels it, and it is dropped when
 * the user turns to the past or a lesson, or when no leader comes. */
#include "tui/model/pending.h"

#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "trace/command.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/writes.h"
#include "tui/model/act.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/targets.h"
#include "why/situation.h"
#include "why/why_service.h"

enum {
    SHOWN_US = 600000, /* real time for which a new leader can be seen before it is hit */
    PATIENCE_S = 90,   /* cluster time; a real system may need a minute to fail over */
};

/* Returns the leader that a fault can hit now, or NODE_NONE. */
static uint8_t ready_leader(const struct dashboard *d) {
    const struct state *state = d->view->state;
    return writes_ready(&state->writes) ? targets_leader(d) : NODE_NONE;
}

/* Can a copy of a service begin to work if nothing is repaired?  It needs a store that runs. */
static bool work_can_come(const struct state *state) {
    const struct node_set store = why_service_store(state), awake = state_awake(state);
    return !writes_ready(&state->writes) ||
           (!set_is_empty(set_minus(awake, store)) &&
            (set_is_empty(store) || !set_is_empty(set_and(awake, store))));
}

/* Can a leader still be elected if nothing is repaired?  If the quorum is unknown, one running
 * node may be enough. */
static bool leader_can_come(const struct dashboard *d) {
    const struct state *state = d->view->state;
    if (!situation_has_started(state))
        return true;
    if (set_is_empty(state_awake(state)))
        return false;
    if (subject_info[state->subject].reports_work)
        return work_can_come(state);
    if (!subject_info[state->subject].has_known_quorum)
        return true;

    return state_is_quorum(state, state_connected(state)) || state_quorum_is_coming(state);
}

/* Does the screen show the present of a cluster on which the user acts freely? */
static bool is_free_play(const struct dashboard *d) {
    return !d->playhead->past && !dashboard_shows_lesson(d) && dashboard_why_not_act(d) == NULL;
}

bool pending_would_wait(const struct dashboard *d) {
    if (!is_free_play(d))
        return false;
    if (ready_leader(d) != NODE_NONE)
        return d->pending.count > 0;

    return leader_can_come(d);
}

/* Begins the wait of the first fault. */
static void begin_wait(struct dashboard *d) {
    d->pending.since_us = d->present_us;
    d->pending.seen_us = TIME_NEVER;
}

void pending_add(struct dashboard *d, enum pending_fault fault) {
    struct pending *self = &d->pending;
    if (self->count == PENDING_MAX) {
        answer_refuse(d, "%d faults are waiting for a leader already; Esc cancels them",
                      PENDING_MAX);
        return;
    }

    if (self->count == 0)
        begin_wait(d);
    self->fault[self->count++] = fault;
}

bool pending_cancel(struct dashboard *d) {
    if (d->pending.count == 0)
        return false;

    d->pending.count = 0;
    answer_with(d, "cancelled: the next leader will be left alone");
    return true;
}

/* Takes the first fault off the list, and applies it to `leader`. */
static void strike(struct dashboard *d, uint8_t leader) {
    struct pending *self = &d->pending;
    const enum pending_fault fault = self->fault[0];
    self->count--;
    memmove(self->fault, self->fault + 1, (size_t)self->count * sizeof *self->fault);
    begin_wait(d);

    struct command command = command_for(COMMAND_KILL, set_of(leader));
    if (fault == PENDING_PARTITION) {
        command = command_for(COMMAND_PARTITION, SET_EMPTY);
        command.group[0] = targets_minority(d);
        command.group[1] = set_minus(set_all(d->view->nodes), command.group[0]);
        command.group_count = 2;
    }

    answer_clear(d);
    act_on_ring(d, &command, 1);
}

void pending_continue(struct dashboard *d) {
    struct pending *self = &d->pending;
    if (self->count == 0)
        return;
    if (!is_free_play(d)) {
        pending_cancel(d);
        return;
    }

    const uint8_t leader = ready_leader(d);
    if (leader != NODE_NONE) {
        self->seen_us = time_min(self->seen_us, d->real_us);
        if (d->real_us - self->seen_us >= SHOWN_US)
            strike(d, leader);
        return;
    }

    self->seen_us = TIME_NEVER;
    const bool is_late = d->present_us - self->since_us > PATIENCE_S * US_PER_S;
    if (subject_info[d->view->header.subject].reports_work && (is_late || !leader_can_come(d))) {
        self->count = 0;
        answer_refuse(d, "cancelled: no copy has begun to work");
    } else if (!leader_can_come(d)) {
        self->count = 0;
        answer_refuse(d, "cancelled: no leader can be elected any more");
    } else if (is_late) {
        self->count = 0;
        answer_refuse(d, "cancelled: no leader was elected within %d s", PATIENCE_S);
    }
}

void pending_describe(const struct dashboard *d, struct text *out) {
    const struct pending *self = &d->pending;
    const uint8_t leader = ready_leader(d);
    const char *verb = self->fault[0] == PENDING_KILL ? "kill" : "partition";

    if (subject_info[d->view->header.subject].reports_work && leader == NODE_NONE)
        text_addf(out, "waiting for a working copy to %s", verb);
    else if (subject_info[d->view->header.subject].reports_work)
        text_addf(out, "about to %s %s, which works", verb, node_name(leader));
    else if (leader != NODE_NONE)
        text_addf(out, "about to %s the new leader %s", verb, node_name(leader));
    else
        text_addf(out, "waiting for a leader to %s", verb);

    if (self->count > 1)
        text_addf(out, ", then %d more", self->count - 1);
    if (leader == NODE_NONE && d->paused)
        text_add(out, "; Space starts the clock");
    text_add(out, "; Esc cancels");
}
