/* State space reductions for the built-in election.  Names such as `acks` and `safe hops` refer to
 * the descriptions in reduce.c.
 *
 * A hop is the transfer of a message to the next node of the ring.  The hop is pending until its
 * sender receives the acknowledgement.
 */
#pragma once

#include <stdint.h>

#include "harness/model_checker/explore_state.h"
#include "core/election/message.h"

/* Converts a state to the normal form that equivalent states share. */
void reduce_normalize(struct explore_state *self);

enum { POSITION_DIRECT = 31 };

/* The part of a message that affects future behaviour.  Used for packing and sorting. */
struct message_digest {
    uint16_t votes;
    /* 1 + the hop's index in its sender's pending_hops[], or 0 if the hop is not pending.
     * POSITION_DIRECT for a message that bypasses the ring. */
    uint8_t position;
    uint8_t age_units;        /* time since the hop was sent, capped at the heartbeat interval */
    uint8_t lease_left_units; /* heartbeat: remaining time in which it can grant a lease */
};

/* Returns the votes and remaining lease time of a pre-vote, heartbeat or resignation; `position`
 * and `age_units` are 0.  A heartbeat's digest is empty once its origin has stepped down or left
 * that term. */
struct message_digest reduce_message_digest(const struct explore_state *state,
                                            const struct message *message);

/* Returns the full digest of a message in flight, which may be an acknowledgement. */
struct message_digest reduce_inflight_digest(const struct explore_state *state,
                                             const struct inflight_message *flight);

/* Returns a sort key for messages in flight.  Equivalent messages have equal keys. */
uint64_t reduce_inflight_key(const struct explore_state *state,
                             const struct inflight_message *flight);

/* `safe hops`: discards the pending hops and backoffs that cannot have any effect. */
void reduce_safe_hops(struct explore_state *self);

/* `acks`: returns true if the acknowledgement of `hop` can immediately complete a pending hop of
 * its sender, `node`.  `hop` is the sent message or its acknowledgement; only its hop number is
 * read. */
bool reduce_ack_completes_hop(const struct explore_state *self, uint8_t node,
                              const struct message *hop);

/* `acks` and `unused acks`: returns true if the acknowledgement of `hop` can be delivered to `node`
 * immediately. */
bool reduce_ack_is_immediate(const struct explore_state *self, uint8_t node,
                             const struct message *hop);

/* Returns true if the node's vote lasts for the rest of this tick, barring a resignation.  A
 * candidate or leader whose timer is due may step down, which ends its vote for itself. */
bool reduce_vote_outlasts_tick(const struct explore_state *self, uint8_t node);

/* Returns true if `node` ignores `message` whenever it arrives in this tick, provided that no
 * resignation arrives and the node does not restart first.  Returns false, which is always safe, if
 * an election rule is broken (--break). */
bool reduce_message_is_ignored(const struct explore_state *self, const struct message *message,
                               uint8_t node);

/* `unused messages`: returns true if the message has no effect and can be delivered immediately. */
bool reduce_is_unused_message(const struct explore_state *self,
                              const struct inflight_message *flight);

/* Returns true if a vote may end early, because a leader has resigned or still may. */
bool reduce_may_release_vote(const struct explore_state *self);
