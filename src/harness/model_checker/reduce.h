/* Reductions: states and moves that need not be explored.  reduce.c explains each by its name. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/model_checker/explore_state.h"
#include "core/election/message.h"

/* Brings states that behave alike into one form. */
void reduce_normalize(struct explore_state *self);

enum { POSITION_DIRECT = 31 };

/* The part of a message that the future depends on.  Packing and sorting both use it. */
struct message_digest {
    uint16_t votes;
    uint8_t position;   /* of the hop in its sender's waiting list, from 1; 0: not there;
                           POSITION_DIRECT */
    uint8_t age;        /* units since the hop was sent, as far as its acknowledgement can tell */
    uint8_t lease_left; /* of a heartbeat: units in which it can still grant a lease */
};

/* The votes and the time left of a pre-vote, heartbeat or release; `position` and `age` stay 0.
 * Neither matters once its origin has stepped down or left that term. */
struct message_digest reduce_message_digest(const struct explore_state *state,
                                            const struct message *message);

/* The whole essence of a message in flight, which may be an acknowledgement. */
struct message_digest reduce_flight_digest(const struct explore_state *state,
                                           const struct flight *flight);

/* A number for sorting messages in flight; equal for messages of equal essence. */
uint64_t reduce_flight_key(const struct explore_state *state, const struct flight *flight);

/* `safe hops`: forgets waits and backoffs that cannot matter. */
void reduce_safe_hops(struct explore_state *self);

/* `acks`: does the acknowledgement of this hop end a wait of the node, at once?  `node` is the
 * sender of the hop; `hop` is the message that it sent or its acknowledgement, of which only the
 * hop number is read. */
bool reduce_ack_ends_wait(const struct explore_state *self, uint8_t node,
                          const struct message *hop);

/* `acks` and `unused acks`: may the node take the acknowledgement of this hop at once? */
bool reduce_ack_is_immediate(const struct explore_state *self, uint8_t node,
                             const struct message *hop);

/* Does the node's vote last for the rest of this tick, unless a resignation comes?  A candidate or
 * leader whose timer is due may step down, which ends its vote for itself. */
bool reduce_stays_bound(const struct explore_state *self, uint8_t node);

/* Will the node drop this message without any effect, whenever in this tick it comes?  Requires
 * that no resignation comes, and that the node is not killed and revived before.  False is always
 * safe, and is the answer if a rule is broken. */
bool reduce_message_is_ignored(const struct explore_state *self, const struct message *message,
                               uint8_t node);

/* `unused messages`: may this message be delivered at once, because it will have no effect? */
bool reduce_is_unused_message(const struct explore_state *self, const struct flight *flight);

/* May a vote end early, because a leader has resigned or still may? */
bool reduce_may_release_vote(const struct explore_state *self);
