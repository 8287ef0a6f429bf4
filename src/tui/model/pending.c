/* Queues faults that target the leader.
 *
 * A key such as K must not be lost during an election, but must not fire unexpectedly later either.
 * So the message line shows the queue, Esc cancels it, and it is dropped when the user switches to
 * the past or a lesson, or when no leader is elected.
 */
#include "tui/model/pending.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/situation.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/targets.h"
#include "tui/model/touch.h"
#include "tui/subject_tui.h"

enum {
    SHOWN_US = 600000,     /* real time for which a new leader is shown before the fault hits */
    LEADER_TIMEOUT_S = 90, /* cluster time; a failover in real time may take a minute */
};

/* Returns the leader that a fault can hit now, or NODE_NONE. */
static uint8_t ready_leader(const struct dashboard *d) {
    const struct state *state = d->view->state;
    return state_is_ready(state) ? targets_leader(d) : NODE_NONE;
}

/* Returns true if a leader can be elected without a repair.  With an unknown quorum, one running
 * node may be enough. */
static bool can_elect_leader(const struct dashboard *d) {
    const struct state *state = d->view->state;
    if (!situation_any_node_started(state))
        return true;
    if (set_is_empty(state_running(state)))
        return false;

    const struct subject_tui *tui = subject_tui_of(state->subject);
    if (tui->choose_targets != NULL)
        return tui->choose_targets(state, d->now_us, d->selected_node).can_elect_leader;
    if (!state->subject->has_known_rules)
        return true;

    return state_is_quorum(state, state_main_component(state)) || state_quorum_is_pending(state);
}

/* Returns true if the present is shown, outside a lesson, and the user may act. */
static bool is_interactive(const struct dashboard *d) {
    return !d->playhead->is_past && !dashboard_shows_lesson(d) &&
           dashboard_readonly_reason(d) == NULL;
}

bool pending_should_queue(const struct dashboard *d) {
    if (!is_interactive(d))
        return false;
    if (ready_leader(d) != NODE_NONE)
        return d->pending.count > 0;

    return can_elect_leader(d);
}

static void begin_wait(struct dashboard *d) {
    d->pending.waiting_since_us = d->present_us;
    d->pending.leader_seen_us = TIME_NEVER;
}

void pending_add(struct dashboard *d, enum pending_fault fault) {
    struct pending *self = &d->pending;
    if (self->count == PENDING_MAX) {
        status_message_error(d, "%d faults are already waiting for a leader%s", PENDING_MAX,
                             if_keyboard("; Esc cancels them"));
        return;
    }

    if (self->count == 0)
        begin_wait(d);
    self->faults[self->count++] = fault;
}

bool pending_cancel(struct dashboard *d) {
    if (d->pending.count == 0)
        return false;

    d->pending.count = 0;
    status_message_info(d, "cancelled: the next leader will be left alone");
    return true;
}

static void inject_first(struct dashboard *d, uint8_t leader) {
    struct pending *self = &d->pending;
    const enum pending_fault fault = self->faults[0];
    self->count--;
    memmove(self->faults, self->faults + 1, (size_t)self->count * sizeof *self->faults);
    begin_wait(d);

    struct command command = command_for(COMMAND_KILL, set_of(leader));
    if (fault == PENDING_PARTITION) {
        command = command_for(COMMAND_PARTITION, SET_EMPTY);
        command.group[0] = targets_minority(d);
        command.group[1] = set_minus(set_all(d->view->node_count), command.group[0]);
        command.group_count = 2;
    }

    status_message_clear(d);
    action_submit(d, &command, 1);
}

void pending_update(struct dashboard *d) {
    struct pending *self = &d->pending;
    if (self->count == 0)
        return;
    if (!is_interactive(d)) {
        pending_cancel(d);
        return;
    }

    const uint8_t leader = ready_leader(d);
    if (leader != NODE_NONE) {
        self->leader_seen_us = time_min(self->leader_seen_us, d->real_now_us);
        if (d->real_now_us - self->leader_seen_us >= SHOWN_US)
            inject_first(d, leader);
        return;
    }

    self->leader_seen_us = TIME_NEVER;
    const bool is_late = d->present_us - self->waiting_since_us > LEADER_TIMEOUT_S * US_PER_S;
    const struct subject *subject = d->view->header.subject;
    if (!can_elect_leader(d)) {
        self->count = 0;
        status_message_error(d, "cancelled: %s", subject_phrase(subject, PHRASE_NONE_ELECTABLE));
    } else if (is_late) {
        self->count = 0;
        status_message_error(d, "cancelled: %s within %d s",
                             subject_phrase(subject, PHRASE_NONE_ELECTED), LEADER_TIMEOUT_S);
    }
}

void pending_describe(const struct dashboard *d, struct text *out) {
    const struct pending *self = &d->pending;
    const uint8_t leader = ready_leader(d);
    const char *verb = self->faults[0] == PENDING_KILL ? "kill" : "partition";
    const char *noun = subject_phrase(d->view->header.subject, PHRASE_LEADER);

    if (leader != NODE_NONE)
        text_appendf(out, "about to %s the new %s %s", verb, noun, node_name(leader));
    else
        text_appendf(out, "waiting for a %s to %s", noun, verb);

    if (self->count > 1)
        text_appendf(out, ", then %d more", self->count - 1);
    if (leader == NODE_NONE && d->is_paused)
        text_append(out, if_keyboard("; Space starts the clock"));
    text_append(out, if_keyboard("; Esc cancels"));
}
