/* State space reductions for the built-in election.  They merge states that behave alike, and take
 * harmless steps at once, so that the search need not try them in every order.  Names such as
 * `acks` and `safe hops` refer to the descriptions in reduce.c.
 *
 * A hop is the transfer of a message to the next node of the ring.  When A forwards a heartbeat to
 * B, the hop is pending at A until B's acknowledgement arrives.  A tick is one step of the model's
 * clock; many messages can be delivered within it.
 */
#pragma once

#include <stdint.h>

#include "harness/model_checker/explore_state.h"
#include "core/election/message.h"

/* Rewrites a state so that equivalent states become equal.  For example, it sorts the messages in
 * flight by link, since only their order on each link matters. */
void reduce_normalize(struct explore_state *self);

enum { POSITION_DIRECT = 31 };

/* The part of a message that affects future behaviour.  Used for packing and sorting. */
struct message_digest {
    uint16_t votes;
    /* Which entry of its sender's pending_hops[] waits for this message's acknowledgement: 1 for
     * the first, 2 for the second, 0 for none.  POSITION_DIRECT for a message that bypasses the
     * ring. */
    uint8_t position;
    uint8_t age_units;        /* time since the hop was sent, capped at the heartbeat interval */
    uint8_t lease_left_units; /* heartbeat: remaining time in which it can grant a lease */
};

/* Returns the digest of a pre-vote, heartbeat or resignation, without `position` and `age_units`.
 * A heartbeat that can no longer grant a lease has an empty digest: once A has stepped down or
 * left term 2, it does not matter who voted for its heartbeats of term 2. */
struct message_digest reduce_message_digest(const struct explore_state *state,
                                            const struct message *message);

/* Returns the full digest of a message in flight, which may be an acknowledgement. */
struct message_digest reduce_inflight_digest(const struct explore_state *state,
                                             const struct inflight_message *flight);

/* Returns a sort key for messages in flight.  Equivalent messages have equal keys. */
uint64_t reduce_inflight_key(const struct explore_state *state,
                             const struct inflight_message *flight);

/* `safe hops`: forgets each pending hop whose acknowledgement is certain to arrive in time, because
 * its timeout will never fire.  Also forgets backoffs that can no longer matter. */
void reduce_safe_hops(struct explore_state *self);

/* `acks`: returns true if `node` waits for the acknowledgement of `hop`, and may get it now instead
 * of in a move of its own.  That is so if nothing could come between, such as a partition or the
 * hop's timeout.  `hop` is the sent message or its acknowledgement; only its hop number is read. */
bool reduce_ack_completes_hop(const struct explore_state *self, uint8_t node,
                              const struct message *hop);

/* `acks` and `unused acks`: like reduce_ack_completes_hop(), but also true for a harmless
 * acknowledgement that `node` no longer waits for. */
bool reduce_ack_is_immediate(const struct explore_state *self, uint8_t node,
                             const struct message *hop);

/* Returns true if the node cannot vote for another before the next tick, unless a leader resigns.
 * A follower only needs an unexpired vote.  A candidate or leader must also have no timer due,
 * because it could then step down, which ends its vote for itself. */
bool reduce_vote_outlasts_tick(const struct explore_state *self, uint8_t node);

/* Returns true if `node` would ignore `message` at any point of this tick, as a follower does with
 * a pre-vote while its vote lasts.  Assumes that no resignation arrives and that the node does not
 * restart.  With a broken election rule (--break) the answer is false, which only forgoes a
 * reduction. */
bool reduce_message_is_ignored(const struct explore_state *self, const struct message *message,
                               uint8_t node);

/* `unused messages`: returns true if the message has no effect and can be delivered immediately. */
bool reduce_is_unused_message(const struct explore_state *self,
                              const struct inflight_message *flight);

/* Returns true if a vote may end early, because a leader has resigned or still may. */
bool reduce_may_release_vote(const struct explore_state *self);
