/* Builds trace events for the built-in election and the network. */
#include "core/network/make_event.h"

#include <string.h>

#include "core/base/node.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/network/node_clock.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

void make_event(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node) {
    memset(out, 0, sizeof *out);
    out->kind = kind;
    out->node = node;
    out->t_us = t_us;
}

void make_event_start(struct event *out, int64_t t_us, const struct elect *elect,
                      const struct node_clock *clock, enum start_kind kind) {
    make_event(out, t_us, EVENT_START, elect->id);
    out->term = elect->hard_state.term;
    out->voted_for = elect->hard_state.voted_for;
    out->vote_until_us = node_clock_to_cluster(clock, elect->vote_until_us);
    out->revived = kind == START_REVIVED;
}

void make_event_command(struct event *out, int64_t t_us, const struct command *command) {
    make_event(out, t_us, EVENT_COMMAND, NODE_NONE);
    out->command = *command;
}

void make_event_membership(struct event *out, int64_t t_us,
                           const struct membership_manager *membership) {
    make_event(out, t_us, EVENT_MEMBERSHIP, NODE_NONE);
    out->membership_version = membership->version;
    out->members = membership->members;
    out->joining = membership_joining(membership);
    out->leaving = membership_leaving(membership);
}

/* Starts an event of `node` with the fields that SEND, DELIVER and DROP share. */
static void make_message_event(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node,
                               const struct message *message, struct envelope envelope) {
    make_event(out, t_us, kind, node);
    out->id = envelope.id;
    out->from = message->from;
    out->to = envelope.to;
    out->origin = message->origin;
    out->message = message->kind;
    out->direct = message->direct;
    out->of_candidate = message->of_candidate;
    out->term = message->term;
}

void make_event_send(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, const struct node_clock *origin) {
    make_message_event(out, t_us, EVENT_SEND, message->from, message, envelope);
    out->reason = message->reason;
    out->needed_term = message->needed_term;
    out->hop = message->hop;
    out->votes = message->votes;
    if (message->kind == MESSAGE_HEARTBEAT)
        out->sent_us = node_clock_to_cluster(origin, message->sent_us);
}

void make_event_deliver(struct event *out, int64_t t_us, const struct message *message,
                        struct envelope envelope) {
    make_message_event(out, t_us, EVENT_DELIVER, envelope.to, message, envelope);
}

void make_event_drop(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, uint8_t node, enum drop_reason reason) {
    make_message_event(out, t_us, EVENT_DROP, node, message, envelope);
    out->drop_reason = reason;
}

void make_event_leader_write(struct event *out, int64_t t_us, const struct leader_write *write) {
    make_event(out, t_us, EVENT_LEADER_WRITE, write->node);
    out->term = write->term;
    out->write_number = write->number;
}

void make_event_write(struct event *out, int64_t t_us, const struct leader_write *write,
                      bool accepted, uint32_t highest) {
    make_event_leader_write(out, t_us, write);
    out->kind = EVENT_WRITE;
    out->accepted = accepted;
    out->highest_token = highest;
}

bool make_event_effect(struct event *out, int64_t t_us, const struct effect *effect, uint8_t node,
                       const struct node_clock *clock, uint32_t version, struct envelope envelope) {
    static const enum event_kind kinds[] = {
        [EFFECT_PRE_VOTE] = EVENT_PRE_VOTE, [EFFECT_ROLE] = EVENT_ROLE,
        [EFFECT_VOTE] = EVENT_VOTE,         [EFFECT_LEASE] = EVENT_LEASE,
        [EFFECT_FOLLOW] = EVENT_FOLLOW,     [EFFECT_SKIP] = EVENT_SKIP,
        [EFFECT_RELEASE] = EVENT_RELEASE,
    };
    if (effect->kind == EFFECT_PERSIST || effect->kind == EFFECT_SEND)
        return false;

    if (effect->kind == EFFECT_DROP) {
        make_event_drop(out, t_us, &effect->message, envelope, node, effect->drop_reason);
        return true;
    }

    make_event(out, t_us, kinds[effect->kind], node);
    out->reason = effect->reason;
    out->term = effect->term;
    if (effect->kind == EFFECT_ROLE || effect->kind == EFFECT_LEASE)
        out->membership_version = version;
    /* These events are about the node that holds, or held, the vote. */
    if (effect->kind == EFFECT_VOTE || effect->kind == EFFECT_FOLLOW ||
        effect->kind == EFFECT_RELEASE) {
        out->leader = effect->hard_state.voted_for;
    }

    if (effect->kind == EFFECT_VOTE)
        out->vote_until_us = node_clock_to_cluster(clock, effect->until_us);
    if (effect->kind == EFFECT_ROLE)
        out->role = effect->role;
    if (effect->kind == EFFECT_LEASE) {
        out->lease_until_us = node_clock_to_cluster(clock, effect->until_us);
        out->votes = effect->votes;
    }

    if (effect->kind == EFFECT_SKIP) {
        out->skipped = effect->to;
        out->message = effect->message.kind;
        out->origin = effect->message.origin;
    }

    return true;
}
