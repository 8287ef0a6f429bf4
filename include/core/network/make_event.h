/* Event constructors, shared by the simulator, the threads and the model checker.
 *
 * They convert node-local times to cluster time.  Each overwrites all of *out, including padding,
 * because events are compared bytewise.
 */
#pragma once

#include <stdint.h>

#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/network/node_clock.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

/* A message's ID in the trace, and its receiver. */
struct envelope {
    uint64_t id;
    uint8_t to;
};

/* Makes an event with only a kind, a node (or NODE_NONE) and a cluster time. */
void make_event(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node);

enum start_kind { START_FIRST, START_REVIVED };

/* Makes an EVENT_START from the state after elect_start(). */
void make_event_start(struct event *out, int64_t t_us, const struct elect *elect,
                      const struct node_clock *clock, enum start_kind kind);

void make_event_command(struct event *out, int64_t t_us, const struct command *command);

void make_event_membership(struct event *out, int64_t t_us,
                           const struct membership_manager *membership);
/* Makes an EVENT_SEND.  `origin` is the clock of the message's creator, which a heartbeat's sent_us
 * refers to.  The caller sets `reordered` and `duplicate_of`. */
void make_event_send(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, const struct node_clock *origin);

void make_event_deliver(struct event *out, int64_t t_us, const struct message *message,
                        struct envelope envelope);

/* Makes an EVENT_DROP at `node`, which is the sender or the receiver. */
void make_event_drop(struct event *out, int64_t t_us, const struct message *message,
                     struct envelope envelope, uint8_t node, enum drop_reason reason);

/* Makes an EVENT_LEADER_WRITE: a leader has checked its lease and starts a write. */
void make_event_leader_write(struct event *out, int64_t t_us, const struct leader_write *write);
/* Makes an EVENT_WRITE: a write reaches the shared resource.  `highest` is the highest fencing
 * token accepted so far. */
void make_event_write(struct event *out, int64_t t_us, const struct leader_write *write,
                      bool accepted, uint32_t highest);
/* Makes the event for an effect of `node`.  `version` is the membership version under
 * QUORUM_ACTIVE, and otherwise 0.  `envelope` identifies the message of an EFFECT_DROP.  For
 * EFFECT_PERSIST and EFFECT_SEND, returns false and leaves *out unchanged. */
bool make_event_effect(struct event *out, int64_t t_us, const struct effect *effect, uint8_t node,
                       const struct node_clock *clock, uint32_t version, struct envelope envelope);
