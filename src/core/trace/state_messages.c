/* Keeps the messages in flight, and what they tell of their senders and receivers. */
#include "core/trace/state_messages.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

void state_end_pre_vote(struct state_node *node) {
    node->pre_vote_us = TIME_PAST;
    node->asked = SET_EMPTY;
}

/* The node `answer` has answered the pre-vote, or never will.  If it was the last one, the
 * pre-vote is over. */
static void stop_waiting(struct state_node *candidate, uint8_t answer) {
    candidate->asked = set_without(candidate->asked, answer);
    if (set_is_empty(candidate->asked))
        state_end_pre_vote(candidate);
}

/* Returns whose answer a pre-vote message asks for or carries.  One that goes round the ring
 * answers for all nodes, under the name of its origin; a direct one answers for the node that
 * was asked. */
static uint8_t answering_node(const struct event *event) {
    if (!event->direct)
        return event->origin;
    return event->from == event->origin ? event->to : event->from;
}

void state_take_send(struct state *self, const struct event *event) {
    if (self->skips_messages)
        return;
    /* Messages have ids from 1. */
    if (event->id == 0 || event->from >= self->elect.nodes || event->to >= self->elect.nodes)
        return;
    if (self->flight_count == STATE_FLIGHTS_MAX) { /* forget the oldest quarter */
        self->flight_count -= STATE_FLIGHTS_MAX / 4;
        memmove(self->flight, self->flight + STATE_FLIGHTS_MAX / 4,
                (size_t)self->flight_count * sizeof self->flight[0]);
    }

    const int64_t takes_us =
        time_plus(self->elect.timers.hop_us, self->delay_us[event->from][event->to]);
    struct state_flight *flight = &self->flight[self->flight_count++];
    *flight = state_flight_of(event, self->events);
    flight->due_us = time_plus(event->t_us, takes_us);

    /* In the built-in election only a message that leaves its origin tells something; one that is
     * passed on does not. */
    struct state_node *from = &self->node[event->from];
    if (self->subject->names_messages) {
        if (from->role == ROLE_LEADER)
            from->heartbeat_us = event->t_us;
    } else if (event->from == event->origin && event->message == MESSAGE_HEARTBEAT) {
        from->left_us = event->sent_us;
    } else if (event->from == event->origin && event->message == MESSAGE_PRE_VOTE) {
        from->asked = set_with(from->asked, answering_node(event));
    }
}

/* Updates the receiver of a message.  A program has heard from the sender, and from its leader
 * if that is the sender.  A node of the built-in election gives way to the pre-vote of a better
 * node, or adds a direct answer to those that it has collected. */
static void on_deliver(struct state *self, const struct state_flight *flight) {
    struct state_node *to = &self->node[flight->to];
    const bool pre_vote = flight->message == MESSAGE_PRE_VOTE;
    /* A node that has resigned gives way to every other node. */
    const bool better =
        flight->origin < flight->to || (to->resigned && flight->origin != flight->to);
    if (self->subject->names_messages) {
        if (to->follows == flight->from)
            to->heartbeat_us = self->now_us;
        to->heard = flight->from;
        to->heard_us = self->now_us;
    } else if (pre_vote && better) {
        /* It gives way and waits for E, but only once for a candidate that asks directly.
         * Nobody gives way without a quorum or with that rule switched off. */
        if (self->elect.policy == QUORUM_NONE || rule_broken(self->elect.broken, RULE_GIVE_WAY))
            return;
        /* A node that is bound by a vote beyond the grace period ignores the pre-vote. */
        const int64_t grace_us = elect_pre_vote_grace_us(&self->elect, flight->to, to->role,
                                                         flight->origin, flight->direct);
        if (time_plus(self->now_us, grace_us) < to->vote_until_us)
            return;

        to->answers = SET_EMPTY;
        /* Its wait is never shortened: tried_us can lie in the future (see state_fold.c). */
        if ((flight->direct && to->tried_us != TIME_PAST) || self->now_us <= to->tried_us)
            return;

        to->tried_us = self->now_us;
        to->gave_up = false;
    } else if (!set_is_empty(state_answers(self, flight))) {
        to->answers = set_or(to->answers, flight->votes);
        /* With a quorum the node becomes a candidate, and on_role() ends its pre-vote. */
        if (pre_vote && !state_is_quorum(self, to->answers))
            stop_waiting(to, flight->from);
    }
}

void state_take_arrival(struct state *self, const struct event *event) {
    if (self->skips_messages)
        return;

    for (int i = self->flight_count - 1; i >= 0; i--) { /* most are recent */
        if (self->flight[i].id != event->id)
            continue;
        if (event->kind == EVENT_DELIVER)
            on_deliver(self, &self->flight[i]);
        /* The last flight fills the gap, so the array is only roughly in the order of sending. */
        self->flight[i] = self->flight[--self->flight_count];
        break;
    }

    /* A dropped pre-vote ends the wait for its answer, unless a newer one replaces it or the
     * lost hop is tried again. */
    if (event->kind != EVENT_DROP || event->message != MESSAGE_PRE_VOTE ||
        self->subject->names_messages)
        return;
    if (event->origin >= self->elect.nodes || event->reason == DROP_SUPERSEDED)
        return;
    if (event->direct || drop_table[event->reason].arrived)
        stop_waiting(&self->node[event->origin], answering_node(event));
}
