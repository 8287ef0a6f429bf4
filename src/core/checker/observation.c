/* Tracks the observation period after the last fault. */
#include "core/checker/observation.h"

#include "core/base/node.h"
#include "core/trace/term.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"

/* Returns true if a node could take over.  A node without terms may not need a majority. */
static bool has_successor(const struct state *state) {
    const struct node_set standbys = set_minus(
        set_intersect(state_running(state), state_electable(state)), state_claimants(state));
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(standbys, node) && state->node[node].term == TERM_NONE)
            return true;
    }

    return state_can_elect(state);
}

/* Returns true if the leader is missing or affected by a fault, and another node could take
 * over. */
static bool is_failover_pending(const struct state *state) {
    /* Add 1 us so that a failover that has just become due has a nonzero length. */
    const struct summary summary = summary_of(state, state->now_us + 1);
    return (summary.leadership == LEADERSHIP_NEVER || summary.failover_pending_us > 0) &&
           has_successor(state);
}

/* Returns true if a node still follows a leader that it cannot reach.  Polled roles are ignored: a
 * replica names its configured primary even after detecting the failure. */
static bool is_fault_unnoticed(const struct state *state) {
    if (state->subject->is_polled)
        return false;

    const struct node_set running = state_running(state);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const uint8_t leader = state_accepted_leader(state, node, state->now_us);
        if (set_has(running, node) && leader != NODE_NONE &&
            !set_has(state_component(state, node), leader))
            return true;
    }

    return false;
}

void observation_handle_event(struct observation *self, const struct state *state,
                              const struct event *event) {
    const int64_t timeout_us = state->cluster.timers.vote_timeout_us;
    if (event->kind == EVENT_COMMAND && command_disturbs(&event->command)) {
        const int64_t length_us = command_is_fault(&event->command) ? 2 * timeout_us : timeout_us;
        self->earliest_end_us = time_max(self->earliest_end_us, time_plus(event->t_us, length_us));
        self->until_us = time_max(self->until_us, self->earliest_end_us);
        self->reaction_deadline_us = time_plus(event->t_us, state->wait_timeout_us);
    }

    /* Most events are messages, which change no role. */
    if (event->t_us >= self->reaction_deadline_us || event->kind == EVENT_SEND ||
        event->kind == EVENT_DELIVER)
        return;

    /* Flapping leaders must not extend the run indefinitely. */
    if (event->t_us > self->earliest_end_us && !self->awaits_reaction)
        return;

    const bool is_pending = is_failover_pending(state) || is_fault_unnoticed(state);
    if (self->awaits_reaction && !is_pending)
        self->until_us = time_max(self->until_us, time_plus(event->t_us, timeout_us));
    self->awaits_reaction = is_pending;
}

int64_t observation_end_us(const struct observation *self, bool has_failed) {
    return self->awaits_reaction && !has_failed
               ? time_max(self->until_us, self->reaction_deadline_us)
               : self->until_us;
}
