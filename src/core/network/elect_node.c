/* Feeds inputs to elect_step() and performs its effects: sends messages, stores the term and vote,
 * and emits events.
 *
 * Also maintains the membership and carries the leader's writes to the fenced resource.  Only the
 * quorum policy `active` counts votes by the membership; the others use it to skip nodes that are
 * down.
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

/* Distance between the first hop numbers of two incarnations; any odd number will do. */
enum { HOP_NUMBER_SPACING = 1000003 };

/* ---- membership ---- */

static void emit_membership(struct network *self) {
    struct event event;
    if (self->config.policy != QUORUM_ACTIVE)
        return;
    make_event_membership(&event, self->now_us, &self->membership);
    network_emit(self, &event);
}

/* Catches up on membership changes under the policies that emit no membership events.  Each change
 * is applied as of its due time, so that a replay gets the same membership. */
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

/* Reports a kill or revival to the membership manager.  Emits an event even if the change is
 * delayed, because the event also lists joining and leaving nodes. */
static void change_membership(struct network *self, uint8_t node) {
    update_membership_silently(self);
    const struct membership_manager before = self->membership;
    if (self->node[node].alive)
        membership_handle_revive(&self->membership, node, self->now_us);
    else
        membership_handle_kill(&self->membership, node, self->now_us);

    network_update_membership(self);
    /* An applied change has already had its event; a queued change still needs one. */
    if (self->membership.version == before.version &&
        self->membership.pending_count != before.pending_count)
        emit_membership(self);
}

/* ---- steps -------------------------------------------------------------------------- */

/* Maps the hop numbers of unacknowledged messages to the IDs that events use. */
struct attempts {
    int count;
    struct attempt {
        uint32_t hop;
        struct envelope envelope;
    } items[PENDING_HOPS_MAX + EFFECTS_MAX];
};

/* Returns the ID and receiver of the message with this hop number, which must exist. */
static struct envelope find_attempt(const struct attempts *self, uint32_t hop) {
    for (int i = self->count - 1; i >= 0; i--) {
        if (self->items[i].hop == hop)
            return self->items[i].envelope;
    }
    UNREACHABLE();
}

/* Emits the event for an effect, if it has one.  `envelope` identifies the message of an
 * EFFECT_DROP. */
static void emit_effect(struct network *self, uint8_t node, const struct effect *effect,
                        struct envelope envelope) {
    /* Events carry a membership version only if votes are counted by it; 0 means none. */
    const uint32_t version = self->config.policy == QUORUM_ACTIVE ? self->membership.version : 0;
    struct event event;
    if (make_event_effect(&event, self->now_us, effect, node, &self->node[node].clock, version,
                          envelope))
        network_emit(self, &event);
}

/* Runs one step of a node and performs its effects in order.  `frame` is NULL except for
 * INPUT_MESSAGE. */
static void run_step(struct network *self, uint8_t node, enum input_kind kind,
                     const struct frame *frame) {
    struct network_node *state = &self->node[node];
    struct attempts attempts;
    struct effects effects;
    REQUIRE(network_is_running(self, node));

    /* Save the IDs of the pending hops before the step reorders or removes them. */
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
            /* The membership must record each lease before any node takes its next step. */
            membership_record_grant(&self->membership, effect->term);
        }

        /* The dropped message is the incoming frame, unless this node sent it. */
        if (effect->kind == EFFECT_DROP && message->from == node)
            envelope = find_attempt(&attempts, message->hop);
        emit_effect(self, node, effect, envelope);
    }

    for (int i = 0; i < state->elect.pending_hop_count; i++)
        state->pending_hop_ids[i] =
            find_attempt(&attempts, state->elect.pending_hops[i].message.hop).id;
    /* The invariants need not hold if a rule is broken. */
    if (self->config.broken_rules.bits == 0)
        elect_check_invariants(&state->elect, &self->config);
}

static void on_frame(struct network *self, uint8_t node, const struct frame *frame) {
    run_step(self, node, INPUT_MESSAGE, frame);
}

static void on_time(struct network *self, uint8_t node) {
    run_step(self, node, INPUT_TIME, NULL);
}

static int64_t next_local_us(const struct network *self, uint8_t node) {
    return elect_deadline_us(&self->node[node].elect, &self->config);
}

/* ---- leader writes ---- */

/* Sends a leader's write to the resource, where it arrives one hop later.  If too many are in
 * flight, the oldest arrives early. */
static void send_write(struct network *self, const struct leader_write *write) {
    if (self->write_count == NETWORK_WRITES_MAX)
        network_deliver_write(self);
    self->write[self->write_count++] =
        (struct network_write){ .write = *write,
                                .due_us = self->now_us + self->config.timers.hop_us };
}

void network_run_leader_write(struct network *self, uint8_t node) {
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

    const int64_t due_us = leader_write_deadline_us(&state->write_schedule, &state->elect,
                                                    network_local_us(self, node));
    return due_us == TIME_DISTANT_PAST ? self->now_us
                                       : node_clock_to_cluster(&state->clock, due_us);
}

void network_deliver_write(struct network *self) {
    REQUIRE(self->write_count > 0);

    const struct leader_write write = self->write[0].write;
    const bool accepted = fence_try_write(&self->fence, write.term);
    struct event event;
    self->write_count--;
    memmove(&self->write[0], &self->write[1], self->write_count * sizeof self->write[0]);
    make_event_write(&event, self->now_us, &write, accepted, self->fence.highest_token);
    network_emit(self, &event);
}

/* ---- lifecycle and commands ---- */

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
    /* The first incarnation is a member from the start. */
    if (event->revived)
        change_membership(self, node);

    return true;
}

/* Cancels any `pause before-write` and removes the node from the membership. */
static void on_stop(struct network *self, uint8_t node) {
    self->node[node].pause_armed = false;
    self->node[node].holds_write = false;
    change_membership(self, node);
}

/* Emits the node's current vote and lease again after a clock rate change, which moves their expiry
 * in cluster time. */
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

    if (!state->alive || state->elect.hard_state.voted_for == NODE_NONE)
        return;
    if (!elect_can_vote(&state->elect, local_us))
        emit_effect(self, node, &vote, (struct envelope){});
    if (elect_is_leader(&state->elect, local_us))
        emit_effect(self, node, &lease, (struct envelope){});
}

/* Applies the election's part of a command.  A node paused before a write sends that write when it
 * resumes, however late. */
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
        run_step(self, node, INPUT_RESIGN, NULL);
    if (command->kind == COMMAND_DRIFT)
        reemit_deadlines(self, node);
}

const struct node_kind elect_node_kind = {
    .start = on_start,
    .stop = on_stop,
    .receive = on_frame,
    .on_timer = on_time,
    .next_timer_local_us = next_local_us,
    .handle_command = on_command,
    .has_leader_write = true,
};
