/* The built-in election as a kind of node.
 *
 * elect_step() is a pure function; this file feeds it and performs its effects: it sends the
 * messages, stores term and vote, and emits events for the trace.  It also keeps the membership
 * (`active`), and carries the leader's periodic writes to a shared resource that checks their
 * fencing tokens.  Only the quorum policy `active` counts votes by the membership; the others use
 * it just to skip dead nodes.
 */
#include "core/network/elect_node.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/network/frame.h"
#include "core/network/make_event.h"
#include "core/network/node_clock.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

/* Hop numbers of two lives of a node start far apart; any odd number will do. */
enum { HOP_NUMBER_SPACING = 1000003 };

/* ---- the membership ----------------------------------------------------------------- */

/* Emits the membership as it is now, if the quorum policy counts by it. */
static void emit_membership(struct network *self) {
    struct event event;
    if (self->config.policy != QUORUM_ACTIVE)
        return;
    make_event_membership(&event, self->now_us, &self->membership);
    network_emit(self, &event);
}

/* Catches up on the membership under the policies where it has no events.  Each change is made
 * as of the time when it was due, however late we look, so that a replay gets the same
 * membership. */
static void update_membership_silently(struct network *self) {
    if (self->config.policy == QUORUM_ACTIVE)
        return;

    while (membership_next_change_us(&self->membership) <= self->now_us)
        (void)membership_advance(&self->membership, membership_next_change_us(&self->membership));
}

void network_update_membership(struct network *self) {
    update_membership_silently(self);
    while (membership_advance(&self->membership, self->now_us))
        emit_membership(self);
}

/* Tells the membership that a node was killed or revived.  There is an event even if the change
 * has to wait, for the event also shows who is joining or leaving. */
static void change_membership(struct network *self, uint8_t node) {
    update_membership_silently(self);
    const struct membership_manager before = self->membership;
    if (self->node[node].alive)
        membership_on_revive(&self->membership, node, self->now_us);
    else
        membership_on_kill(&self->membership, node, self->now_us);

    network_update_membership(self);
    /* If a change was made, it had its event.  Otherwise one is needed if the queue has changed. */
    if (self->membership.version == before.version &&
        self->membership.pending_count != before.pending_count)
        emit_membership(self);
}

/* ---- steps -------------------------------------------------------------------------- */

/* The election knows its unacknowledged messages by hop number, but events need their ids. */
struct attempts {
    int count;
    struct attempt {
        uint32_t hop;
        struct envelope envelope;
    } items[PENDING_HOPS_MAX + EFFECTS_MAX];
};

/* Returns the id and receiver of the message that was sent with this hop number.  It must exist. */
static struct envelope find_attempt(const struct attempts *self, uint32_t hop) {
    for (int i = self->count - 1; i >= 0; i--) {
        if (self->items[i].hop == hop)
            return self->items[i].envelope;
    }
    UNREACHABLE();
}

/* Emits the event for an effect of this node, if it has one.  `envelope` names the message that
 * an EFFECT_DROP is about. */
static void emit_effect(struct network *self, uint8_t node, const struct effect *effect,
                        struct envelope envelope) {
    /* Events name the version of the membership only where votes are counted by it; 0 is none. */
    const uint32_t version = self->config.policy == QUORUM_ACTIVE ? self->membership.version : 0;
    struct event event;
    if (make_event_effect(&event, self->now_us, effect, node, &self->node[node].clock, version,
                          envelope))
        network_emit(self, &event);
}

/* Gives a node one input, and performs the effects in their order.  `frame` is the message of an
 * INPUT_MESSAGE, and else NULL. */
static void step(struct network *self, uint8_t node, enum input_kind kind,
                 const struct frame *frame) {
    struct network_node *state = &self->node[node];
    struct attempts attempts;
    struct effects effects;
    REQUIRE(network_is_running(self, node));

    /* Note the ids of the unacknowledged messages, before the step reorders or removes them. */
    attempts.count = state->elect.pending_hop_count;

    for (int i = 0; i < attempts.count; i++) {
        const struct pending_hop *pending = &state->elect.pending_hops[i];
        attempts.items[i] =
            (struct attempt){ pending->message.hop, { state->pending_hop_ids[i], pending->to } };
    }

    update_membership_silently(self);
    struct input input = { .kind = kind,
                           .now_us = network_local_us(self, node),
                           .membership = membership_snapshot(&self->membership) };
    if (frame != NULL)
        input.message = frame->message;

    elect_step(&state->elect, &self->config, &input, &effects);

    for (const struct effect *effect = effects.items; effect < effects.items + effects.count;
         effect++) {
        const struct message *message = &effect->message;
        struct envelope envelope = { frame == NULL ? 0 : frame->id, node };
        if (effect->kind == EFFECT_SEND) {
            envelope =
                (struct envelope){ network_send(self, effect->to, message, NULL), effect->to };
            if (message->kind != MESSAGE_ACKNOWLEDGEMENT)
                attempts.items[attempts.count++] = (struct attempt){ message->hop, envelope };
            continue;
        }

        if (effect->kind == EFFECT_PERSIST)
            state->hard_state = effect->hard_state;
        if (effect->kind == EFFECT_LEASE) {
            state->votes = effect->votes;
            /* The membership has to learn of each lease before any node takes its next step. */
            membership_record_grant(&self->membership, effect->term);
        }

        /* What is dropped is the frame that has just arrived, unless this node sent it. */
        if (effect->kind == EFFECT_DROP && message->from == node)
            envelope = find_attempt(&attempts, message->hop);
        emit_effect(self, node, effect, envelope);
    }

    /* Keep the ids of the messages that are unacknowledged now, for the next step. */
    for (int i = 0; i < state->elect.pending_hop_count; i++)
        state->pending_hop_ids[i] =
            find_attempt(&attempts, state->elect.pending_hops[i].message.hop).id;
    /* Assert the election's invariants, which need not hold if the user has switched off a rule. */
    if (self->config.broken.bits == 0)
        elect_check_invariants(&state->elect, &self->config);
}

static void on_frame(struct network *self, uint8_t node, const struct frame *frame) {
    step(self, node, INPUT_MESSAGE, frame);
}

static void on_time(struct network *self, uint8_t node) {
    step(self, node, INPUT_TIME, NULL);
}

static int64_t next_local_us(const struct network *self, uint8_t node) {
    return elect_deadline(&self->node[node].elect, &self->config);
}

/* ---- the leader's work -------------------------------------------------------------- */

/* Sends a leader's write to the resource, where it arrives one hop later.  If too many are in
 * flight, the oldest arrives early. */
static void send_write(struct network *self, const struct leader_write *write) {
    if (self->write_count == NETWORK_WRITES_MAX)
        network_deliver_write(self);
    self->write[self->write_count++] =
        (struct network_write){ .write = *write,
                                .due_us = self->now_us + self->config.timers.hop_us };
}

void network_leader_write(struct network *self, uint8_t node) {
    struct network_node *state = &self->node[node];
    struct leader_write write;
    struct event event;
    REQUIRE(network_is_running(self, node));
    if (!leader_write_step(&state->write_schedule, &self->config, &state->elect,
                           network_local_us(self, node), &write))
        return;

    make_event_leader_write(&event, self->now_us, &write);
    network_emit(self, &event);
    if (!state->pause_armed) {
        send_write(self, &write);
        return;
    }

    state->pause_armed = false;
    state->paused = true;
    state->holds_write = true;
    state->held_write = write;
    network_emit_node(self, EVENT_PAUSE, node);
}

int64_t network_next_leader_write_us(const struct network *self, uint8_t node) {
    const struct network_node *state = &self->node[node];
    if (!state->alive || state->elect.role != ROLE_LEADER)
        return TIME_NEVER;

    const int64_t due_us =
        leader_write_deadline(&state->write_schedule, &state->elect, network_local_us(self, node));
    return due_us == TIME_PAST ? self->now_us : node_clock_cluster(&state->clock, due_us);
}

void network_deliver_write(struct network *self) {
    REQUIRE(self->write_count > 0);

    const struct leader_write write = self->write[0].write;
    const bool accepted = fence_accepts(&self->fence, write.term);
    struct event event;
    self->write_count--;
    memmove(&self->write[0], &self->write[1], self->write_count * sizeof self->write[0]);
    make_event_write(&event, self->now_us, &write, accepted, self->fence.highest_token);
    network_emit(self, &event);
}

/* ---- lives and commands ------------------------------------------------------------- */

/* Starts or revives a node from its stored term and vote, and completes and emits the START
 * `event`.  It always succeeds. */
static bool on_start(struct network *self, uint8_t node, struct event *event) {
    struct network_node *state = &self->node[node];
    struct effects effects; /* at most a PERSIST of elect.hard_state */
    const uint32_t hop_start =
        state->incarnations * (uint32_t)HOP_NUMBER_SPACING; /* may wrap around */
    elect_start(&state->elect, &self->config, node, state->hard_state, hop_start,
                network_local_us(self, node), &effects);
    state->hard_state = state->elect.hard_state;
    state->votes = SET_EMPTY;
    leader_write_init(&state->write_schedule);

    make_event_start(event, self->now_us, &state->elect, &state->clock,
                     event->revived ? START_REVIVED : START_FIRST);
    network_emit(self, event);
    /* In its first life a node is a member from the beginning. */
    if (event->revived)
        change_membership(self, node);

    return true;
}

/* After a kill, forgets the write in which the node was to pause, and lets it leave the
 * membership. */
static void on_stop(struct network *self, uint8_t node) {
    self->node[node].pause_armed = false;
    self->node[node].holds_write = false;
    change_membership(self, node);
}

/* Emits the node's running vote and lease again.  Events give their ends in cluster time, and
 * those have moved because the rate of the node's clock has changed. */
static void reemit_deadlines(struct network *self, uint8_t node) {
    const struct network_node *state = &self->node[node];
    const int64_t local_us = network_local_us(self, node);
    const struct effect vote = { .kind = EFFECT_VOTE,
                                 .reason = REASON_CLOCK_RATE_CHANGED,
                                 .term = state->elect.hard_state.term,
                                 .hard_state = state->elect.hard_state,
                                 .until_us = state->elect.vote_until_us };
    const struct effect lease = { .kind = EFFECT_LEASE,
                                  .reason = REASON_CLOCK_RATE_CHANGED,
                                  .term = state->elect.lease_term,
                                  .until_us = state->elect.lease_until_us,
                                  .votes = state->votes };

    /* A node that has never voted has nothing to restate. */
    if (!state->alive || state->elect.hard_state.voted_for == NODE_NONE)
        return;
    /* Only a vote that still binds (the node is not free) and a lease that runs are repeated. */
    if (!elect_can_vote(&state->elect, local_us))
        emit_effect(self, node, &vote, (struct envelope){ 0 });
    if (elect_is_leader(&state->elect, local_us))
        emit_effect(self, node, &lease, (struct envelope){ 0 });
}

/* Does what a command means to the election, after the ring has done its own part.  A node that
 * froze in the middle of a write sends that write when it resumes, however late. */
static void on_command(struct network *self, uint8_t node, const struct command *command) {
    struct network_node *state = &self->node[node];
    if (command->kind == COMMAND_PAUSE)
        state->pause_armed = command->before_write && network_is_running(self, node);
    if (command->kind == COMMAND_RESUME) {
        if (state->holds_write)
            send_write(self, &state->held_write);
        state->pause_armed = false;
        state->holds_write = false;
    }

    if (command->kind == COMMAND_RESIGN && network_is_running(self, node))
        step(self, node, INPUT_RESIGN, NULL);
    if (command->kind == COMMAND_DRIFT)
        reemit_deadlines(self, node);
}

const struct node_kind elect_node_kind = {
    .start = on_start,
    .stop = on_stop,
    .receive = on_frame,
    .on_timer = on_time,
    .next_local_us = next_local_us,
    .command = on_command,
    .has_leader_write = true,
};
