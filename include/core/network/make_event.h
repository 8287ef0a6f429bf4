/* Facts as events, the same for simulator, threads and explorer.  Node times become cluster
 * times here.  Each function overwrites all of *out, padding too: events are compared as bytes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/network/node_clock.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

/* The id of a message in the trace, and its receiver. */
struct envelope {
    uint64_t id;
    uint8_t to;
};

/* An event with only its kind, its node (or NODE_NONE) and its cluster time. */
void make_event(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node);

enum start_kind { START_FIRST, START_REVIVED };

/* START, with the state that elect_start() has left. */
void make_event_start(struct event *out, int64_t t_us, const struct elect *elect,
                      const struct node_clock *clock, enum start_kind kind);

/* COMMAND, with a copy of the command. */
void make_event_command(struct event *out, int64_t t_us, const struct command *command);

/* MEMBERSHIP: the members, and who waits to join or to leave. */
void make_event_membership(struct event *out, int64_t t_us,
                           const struct membership_manager *membership);
/* Makes the event of a message that is sent.  `origin` is the clock of the node that created it, on
 * which a heartbeat's sent_us was read.  The caller adds `reordered` and `copy_of`. */
void make_event_send(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, const struct node_clock *origin);

/* DELIVER, an event of the receiver. */
void make_event_deliver(struct event *out, int64_t t_us, const struct message *message,
                        struct envelope envelope);

/* DROP, an event of `node`, which may be the sender or the receiver. */
void make_event_drop(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, uint8_t node, enum drop_reason reason);

/* LEADER_WRITE: a leader has tested its lease and begins a write. */
void make_event_leader_write(struct event *out, int64_t t_us, const struct leader_write *write);
/* Makes the event of a write that reaches the shared resource.  `highest` is the greatest fencing
 * token that the resource has accepted. */
void make_event_write(struct event *out, int64_t t_us, const struct leader_write *write,
                      bool accepted, uint32_t highest);
/* Makes the event for an effect of `node`.  `version` is that of the membership, or 0 unless the
 * policy is `membership`.  `envelope` names the message of an EFFECT_DROP.  Returns false, and
 * leaves *out untouched, for PERSIST and SEND. */
bool make_event_effect(struct event *out, int64_t t_us, const struct effect *effect, uint8_t node,
                       const struct node_clock *clock, uint32_t version, struct envelope envelope);
