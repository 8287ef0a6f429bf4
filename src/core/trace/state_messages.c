/* Tracks messages in flight and their effects on senders and receivers. */
#include "core/trace/state_messages.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

void state_end_pre_vote(struct state_node *node) {
    node->pre_vote_us = TIME_DISTANT_PAST;
    node->awaited_replies = SET_EMPTY;
}

/* Stops waiting for `responder`.  The pre-vote ends when no reply is outstanding. */
static void stop_waiting(struct state_node *candidate, uint8_t responder) {
    candidate->awaited_replies = set_without(candidate->awaited_replies, responder);
    if (set_is_empty(candidate->awaited_replies))
        state_end_pre_vote(candidate);
}

/* Returns the node whose reply a pre-vote message requests or carries.  A pre-vote on the ring
 * stands for all nodes and is recorded under its origin. */
static uint8_t responder_of(const struct event *event) {
    if (!event->direct)
        return event->origin;
    return event->from == event->origin ? event->to : event->from;
}

/* Returns true if a node program's message of this type is a heartbeat when a leader sends it. */
static bool is_heartbeat_type(const struct state *self, const char *type) {
    if (!self->subject->speaks_node_protocol || type[0] == '\0')
        return false;
    return text_equal(type, "beat") || text_equal(type, "heartbeat") ||
           text_equal(type, "append_entries") || text_equal(type, self->leader_sends);
}

static void mark_program_heartbeat(struct state *self, struct state_message *message) {
    struct state_node *from = &self->node[message->from];
    message->is_leader_heartbeat = is_heartbeat_type(self, message->type);
    if (message->is_leader_heartbeat)
        from->heartbeat_us = time_max(from->heartbeat_us, message->sent_us);
}

void state_adopt_first_heartbeats(struct state *self, uint8_t leader) {
    for (int i = 0; i < self->in_flight_count && self->subject->has_message_types; i++) {
        if (self->in_flight[i].from == leader)
            mark_program_heartbeat(self, &self->in_flight[i]);
    }
}

void state_apply_send(struct state *self, const struct event *event) {
    if (self->skips_messages)
        return;
    /* Message IDs start at 1. */
    if (event->id == 0 || event->from >= self->cluster.node_count ||
        event->to >= self->cluster.node_count)
        return;
    if (self->in_flight_count == STATE_IN_FLIGHT_MAX) { /* discard the oldest quarter */
        self->in_flight_count -= STATE_IN_FLIGHT_MAX / 4;
        memmove(self->in_flight, self->in_flight + STATE_IN_FLIGHT_MAX / 4,
                (size_t)self->in_flight_count * sizeof self->in_flight[0]);
    }

    const int64_t latency_us =
        time_plus(self->cluster.timers.hop_us, self->delay_us[event->from][event->to]);
    struct state_message *message = &self->in_flight[self->in_flight_count++];
    *message = state_message_from_event(event, self->event_count);
    message->due_us = time_plus(event->t_us, latency_us);

    /* In the built-in election, a forwarded message reveals nothing about its sender. */
    struct state_node *from = &self->node[event->from];
    if (self->subject->has_message_types) {
        if (from->role == ROLE_LEADER)
            mark_program_heartbeat(self, message);
    } else if (event->from == event->origin && event->message == MESSAGE_HEARTBEAT) {
        from->heartbeat_sent_us = event->sent_us;
    } else if (event->from == event->origin && event->message == MESSAGE_PRE_VOTE) {
        from->awaited_replies = set_with(from->awaited_replies, responder_of(event));
    }
}

/* Updates the receiver of a message.  For a program, records the sender and any heartbeat.  A
 * built-in node yields to a higher-priority pre-vote, or collects a direct reply. */
static void on_deliver(struct state *self, const struct state_message *message) {
    struct state_node *to = &self->node[message->to];
    const bool pre_vote = message->message == MESSAGE_PRE_VOTE;
    /* A node that has resigned yields to every other node. */
    const bool has_priority =
        message->origin < message->to || (to->resigned && message->origin != message->to);
    if (self->subject->has_message_types) {
        if (message->is_leader_heartbeat)
            to->heartbeat_us = self->now_us;
        to->last_sender = message->from;
    } else if (pre_vote && has_priority) {
        /* The node yields and waits for one pre-vote interval, but only once for a broadcast
         * pre-vote.  No node yields under QUORUM_NONE or with `--break give-way`. */
        if (self->cluster.policy == QUORUM_NONE ||
            rule_is_broken(self->cluster.broken_rules, RULE_GIVE_WAY))
            return;
        /* A node whose vote outlasts the grace period ignores the pre-vote. */
        const int64_t grace_us = elect_pre_vote_grace_us(&self->cluster, message->to, to->role,
                                                         message->origin, message->direct);
        if (time_plus(self->now_us, grace_us) < to->vote_until_us)
            return;

        to->collected_votes = SET_EMPTY;
        /* Never shorten the wait: last_attempt_us can be in the future (see state_fold.c). */
        if ((message->direct && to->last_attempt_us != TIME_DISTANT_PAST) ||
            self->now_us <= to->last_attempt_us)
            return;

        to->last_attempt_us = self->now_us;
        to->stepped_down = false;
    } else if (!set_is_empty(state_collected_votes(self, message))) {
        to->collected_votes = set_union(to->collected_votes, message->votes);
        /* With a quorum the node becomes a candidate, and on_role() ends its pre-vote. */
        if (pre_vote && !state_is_quorum(self, to->collected_votes))
            stop_waiting(to, message->from);
    }
}

void state_apply_arrival(struct state *self, const struct event *event) {
    if (self->skips_messages)
        return;

    /* A heartbeat counts even if the receiver rejects it or its sender has given it up, but not
     * when it returns to its origin. */
    if (event->kind == EVENT_DELIVER && event_is_leader_heartbeat(event) &&
        event->to < self->cluster.node_count && event->to != event->origin)
        self->node[event->to].heartbeat_us = self->now_us;

    for (int i = self->in_flight_count - 1; i >= 0; i--) { /* most are recent */
        if (self->in_flight[i].id != event->id)
            continue;
        if (event->kind == EVENT_DELIVER)
            on_deliver(self, &self->in_flight[i]);
        /* Fill the gap with the last entry, so the array is only roughly in send order. */
        self->in_flight[i] = self->in_flight[--self->in_flight_count];
        break;
    }

    /* A dropped pre-vote ends the wait for its reply, unless it is superseded or the hop is
     * retried. */
    if (event->kind != EVENT_DROP || event->message != MESSAGE_PRE_VOTE ||
        self->subject->has_message_types)
        return;
    if (event->origin >= self->cluster.node_count || event->drop_reason == DROP_SUPERSEDED)
        return;
    if (event->direct || drop_table[event->drop_reason].arrived)
        stop_waiting(&self->node[event->origin], responder_of(event));
}
