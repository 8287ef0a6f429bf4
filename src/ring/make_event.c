/* Builds the events of a trace from what happened in the built-in election or on a link.
 *
 * Each function overwrites all of *out.  t_us is the cluster time of the event; times on a
 * node's `clock` are converted to cluster time.  An envelope is the id and the receiver of a
 * message, and a message's origin is the node that created it.
 *
 * An effect is one thing that a step of the election has done, and `why` is its reason.  Its
 * hard_state has the node's term and whom it voted for, until_us is the end of the promise or
 * lease, and `to` of a SKIP is the node that did not answer.  A message is `direct` if it does not
 * go round the ring; `need` is a higher term that a voter asks for, and `hop` the number by which
 * the hop is acknowledged.
 */
#include "ring/make_event.h"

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

/* Starts an event.  Its padding is zeroed too, because events are compared as bytes. */
void make_event(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node) {
    memset(out, 0, sizeof *out);
    out->kind = kind;
    out->node = node;
    out->t_us = t_us;
}

/* Makes the event of a node that has started, with the term, vote and promise that it begins
 * with. */
void make_event_start(struct event *out, int64_t t_us, const struct elect *elect,
                      const struct node_clock *clock, bool revived) {
    make_event(out, t_us, EVENT_START, elect->me);
    out->term = elect->hard_state.term;
    out->voted_for = elect->hard_state.voted;
    out->promise_until_us = node_clock_cluster(clock, elect->promise_us);
    out->revived = revived;
}

void make_event_command(struct event *out, int64_t t_us, const struct command *command) {
    make_event(out, t_us, EVENT_COMMAND, NODE_NONE);
    out->command = *command;
}

/* Makes the event that shows the members, and who waits to join or to leave. */
void make_event_membership(struct event *out, int64_t t_us, const struct active *active) {
    make_event(out, t_us, EVENT_MEMBERSHIP, NODE_NONE);
    out->membership_version = active->version;
    out->members = active->members;
    out->joining = active_joining(active);
    out->leaving = active_leaving(active);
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
    out->term = message->term;
}

/* Makes the event of a message that is sent.  `origin` is the clock of the node that created it,
 * on which a heartbeat's sent_us was read. */
void make_event_send(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, const struct node_clock *origin) {
    make_message_event(out, t_us, EVENT_SEND, message->from, message, envelope);
    out->why = message->why;
    out->need = message->need;
    out->hop = message->hop;
    out->votes = message->votes;
    if (message->kind == MESSAGE_HEARTBEAT)
        out->sent_us = node_clock_cluster(origin, message->sent_us);
}

void make_event_deliver(struct event *out, int64_t t_us, const struct message *message,
                        struct envelope envelope) {
    make_message_event(out, t_us, EVENT_DELIVER, envelope.to, message, envelope);
}

/* Makes the event of a message that was lost or had no effect; `node` is whose event it is. */
void make_event_drop(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, uint8_t node, enum drop_reason reason) {
    make_message_event(out, t_us, EVENT_DROP, node, message, envelope);
    out->reason = reason;
}

/* Makes the event of a leader that begins a write to the shared resource. */
void make_event_leader_write(struct event *out, int64_t t_us, const struct leader_write *write) {
    make_event(out, t_us, EVENT_LEADER_WRITE, write->node);
    out->term = write->term;
    out->write_number = write->count;
}

/* Makes the event of a write that reaches the shared resource.  `highest` is the greatest
 * fencing token that the resource has accepted. */
void make_event_write(struct event *out, int64_t t_us, const struct leader_write *write,
                      bool accepted, uint32_t highest) {
    make_event_leader_write(out, t_us, write);
    out->kind = EVENT_WRITE;
    out->accepted = accepted;
    out->highest_token = highest;
}

/* Makes the event for an effect of `node`.  `version` is that of the membership, and `envelope`
 * names the message of an EFFECT_DROP.  Returns false for PERSIST, which has no event, and for
 * SEND, whose event the link makes. */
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
        make_event_drop(out, t_us, &effect->message, envelope, node, effect->reason);
        return true;
    }

    make_event(out, t_us, kinds[effect->kind], node);
    out->why = effect->why;
    out->term = effect->term;
    if (effect->kind == EFFECT_ROLE || effect->kind == EFFECT_LEASE)
        out->membership_version = version;
    /* For these three, the node that it has voted for is the one that the event is about: the
     * candidate or leader to whom its promise is, or was, given. */
    if (effect->kind == EFFECT_VOTE || effect->kind == EFFECT_FOLLOW ||
        effect->kind == EFFECT_RELEASE) {
        out->leader = effect->hard_state.voted;
    }

    if (effect->kind == EFFECT_VOTE)
        out->promise_until_us = node_clock_cluster(clock, effect->until_us);
    if (effect->kind == EFFECT_ROLE)
        out->role = effect->role;
    if (effect->kind == EFFECT_LEASE) {
        out->lease_until_us = node_clock_cluster(clock, effect->until_us);
        out->votes = effect->votes;
    }

    if (effect->kind == EFFECT_SKIP) {
        out->skipped = effect->to;
        out->message = effect->message.kind;
        out->origin = effect->message.origin;
    }

    return true;
}
