#include "ring/describe.h"

#include <string.h>

#include "base/node.h"
#include "election/active.h"
#include "election/elect.h"
#include "election/leader_write.h"
#include "election/message.h"
#include "election/reasons.h"
#include "ring/node_clock.h"
#include "trace/command.h"
#include "trace/event.h"

void describe(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node) {
    memset(out, 0, sizeof *out);
    out->kind = kind;
    out->node = node;
    out->t_us = t_us;
}

void describe_start(struct event *out, int64_t t_us, const struct elect *elect,
                    const struct node_clock *clock, bool revived) {
    describe(out, t_us, EVENT_START, elect->me);
    out->term = elect->stable.term;
    out->voted_for = elect->stable.voted;
    out->promise_until_us = node_clock_cluster(clock, elect->promise_us);
    out->revived = revived;
}

void describe_command(struct event *out, int64_t t_us, const struct command *command) {
    describe(out, t_us, EVENT_COMMAND, NODE_NONE);
    out->command = *command;
}

void describe_list(struct event *out, int64_t t_us, const struct active *active) {
    describe(out, t_us, EVENT_LIST, NODE_NONE);
    out->list_version = active->version;
    out->members = active->members;
    out->joining = active_joining(active);
    out->leaving = active_leaving(active);
}

static void describe_message(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node,
                             const struct message *message, struct envelope envelope) {
    describe(out, t_us, kind, node);
    out->id = envelope.id;
    out->from = message->from;
    out->to = envelope.to;
    out->origin = message->origin;
    out->message = message->kind;
    out->direct = message->direct;
    out->term = message->term;
}

void describe_send(struct event *out, int64_t t_us, const struct message *message,
                   struct envelope envelope, const struct node_clock *origin) {
    describe_message(out, t_us, EVENT_SEND, message->from, message, envelope);
    out->why = message->why;
    out->need = message->need;
    out->hop = message->hop;
    out->signatures = message->signatures;
    if (message->kind == MESSAGE_LEADER)
        out->sent_us = node_clock_cluster(origin, message->sent_us);
}

void describe_deliver(struct event *out, int64_t t_us, const struct message *message,
                      struct envelope envelope) {
    describe_message(out, t_us, EVENT_DELIVER, envelope.to, message, envelope);
}

void describe_drop(struct event *out, int64_t t_us, const struct message *message,
                   struct envelope envelope, uint8_t node, enum drop_reason reason) {
    describe_message(out, t_us, EVENT_DROP, node, message, envelope);
    out->reason = reason;
}

void describe_duty(struct event *out, int64_t t_us, const struct duty_write *write) {
    describe(out, t_us, EVENT_DUTY, write->node);
    out->term = write->term;
    out->write_number = write->count;
}

void describe_write(struct event *out, int64_t t_us, const struct duty_write *write, bool accepted,
                    uint32_t highest) {
    describe_duty(out, t_us, write);
    out->kind = EVENT_WRITE;
    out->accepted = accepted;
    out->highest_token = highest;
}

bool describe_effect(struct event *out, int64_t t_us, const struct effect *effect, uint8_t node,
                     const struct node_clock *clock, uint32_t version, struct envelope envelope) {
    static const enum event_kind kinds[] = {
        [EFFECT_STAND] = EVENT_STAND,     [EFFECT_ROLE] = EVENT_ROLE,
        [EFFECT_SIGN] = EVENT_SIGN,       [EFFECT_LEASE] = EVENT_LEASE,
        [EFFECT_FOLLOW] = EVENT_FOLLOW,   [EFFECT_SKIP] = EVENT_SKIP,
        [EFFECT_RELEASE] = EVENT_RELEASE,
    };
    if (effect->kind == EFFECT_PERSIST || effect->kind == EFFECT_SEND) return false;
    if (effect->kind == EFFECT_DROP) {
        describe_drop(out, t_us, &effect->message, envelope, node, effect->reason);
        return true;
    }
    describe(out, t_us, kinds[effect->kind], node);
    out->why = effect->why;
    out->term = effect->term;
    if (effect->kind == EFFECT_ROLE || effect->kind == EFFECT_LEASE) out->list_version = version;
    if (effect->kind == EFFECT_SIGN || effect->kind == EFFECT_FOLLOW ||
        effect->kind == EFFECT_RELEASE) {
        out->leader = effect->stable.voted;
    }
    if (effect->kind == EFFECT_SIGN)
        out->promise_until_us = node_clock_cluster(clock, effect->until_us);
    if (effect->kind == EFFECT_ROLE) out->role = effect->role;
    if (effect->kind == EFFECT_LEASE) {
        out->lease_until_us = node_clock_cluster(clock, effect->until_us);
        out->signatures = effect->signatures;
    }
    if (effect->kind == EFFECT_SKIP) {
        out->skipped = effect->to;
        out->message = effect->message.kind;
        out->origin = effect->message.origin;
    }
    return true;
}
