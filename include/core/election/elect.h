/* One node's election, as a pure state machine.
 *
 * Chang-Roberts picks a candidate, and a lease keeps it the only leader.  Messages go around the
 * ring.  A pre-vote carries no vote; it only decides who should try.  A heartbeat is vote request
 * and lease renewal in one, and safety rests on it alone.  A node that votes on it for that leader
 * in that term may vote for no other for a time P.  After that it is free.  A message
 * that returns to its origin without a quorum is ignored.
 *
 * Pure: no clock, no I/O, no allocation, no globals, no randomness, no pointers in
 * the state.  What the node may know arrives in a struct input; what it wants
 * done leaves in a struct effects.  Threads, simulator and explorer drive this
 * same function.
 *
 *                 rule 1: sends its pre-vote (still FOLLOWER)
 *                     |  rule 2: it returns with a quorum
 *    FOLLOWER ------->+----------------------------> CANDIDATE (asks for votes)
 *       ^  ^                                            |  rule 4: its heartbeat returns
 *       |  +---- rule 6: no lease within L -------------+  in time, with a quorum
 *       |  +---- rule 3: votes for another -------------+
 *       |                                               v
 *       +------- rule 6: lease ran out -------------- LEADER --+
 *       +------- rule 3: votes for another ------------+ ^-----+ rule 4: renewed
 *       +------- rule 9: resigned ---------------------+
 *
 * Sources: Chang & Roberts, CACM 22(5), 1979 (extinction on a ring); Gray &
 * Cheriton, SOSP 1989 (leases); Ongaro, Consensus: Bridging Theory and
 * Practice, 2014, ch. 3, 6.4, 9 (terms, durable votes, lease from send time,
 * drift bound, step-down).
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/election/membership.h"
#include "core/election/config.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"

enum role { ROLE_FOLLOWER, ROLE_CANDIDATE, ROLE_LEADER, ROLE_COUNT };
extern const char *const role_names[ROLE_COUNT];

/* What survives a kill.  Written atomically, before a vote under it is sent. */
struct hard_state {
    uint32_t term;
    uint8_t voted_for; /* whom it voted for in `term`, or NODE_NONE */
};

/* A hop not yet acknowledged (rule 7). */
struct pending_hop {
    struct message message; /* as sent, with its hop number */
    uint8_t to;
    int64_t deadline_us;
};
enum { PENDING_HOPS_MAX = 3 * NODES_MAX }; /* one per (kind, origin) */
/* The order in which overdue hops are given up: by kind and origin, never by their age.  A
 * resignation goes first, so that its receivers are free to vote for the candidate behind it. */
static inline bool pending_hop_precedes(const struct pending_hop *a, const struct pending_hop *b) {
    const bool is_resignation = a->message.kind == MESSAGE_RESIGNATION;
    if (is_resignation != (b->message.kind == MESSAGE_RESIGNATION))
        return is_resignation;
    if (a->message.kind != b->message.kind)
        return a->message.kind < b->message.kind;
    return a->message.origin < b->message.origin;
}

/* All times are on the node's own monotonic clock. */
struct elect {
    uint8_t id;
    enum role role;
    struct hard_state hard_state;
    bool is_following; /* acknowledges the node it voted for (≠ me) as the leader of its term */
    int64_t vote_until_us;    /* until then it votes only for hard_state.voted */
    int64_t lease_until_us;   /* LEADER only, else TIME_PAST */
    uint32_t lease_term;      /* fencing token: the term in which the lease was granted; else 0 */
    int64_t last_pre_vote_us; /* its last pre-vote, or one that it gave way to; TIME_PAST: none
                         since it last voted */
    bool resigned; /* FOLLOWER only: lets worse candidates pass, until it votes or tries */
    int64_t candidate_since_us; /* CANDIDATE or LEADER, else TIME_PAST */
    int64_t
        next_heartbeat_us; /* CANDIDATE or LEADER: when the next heartbeat is due, else TIME_PAST */
    /* Who has agreed to its last message, itself included.  Empty once that has completed a round
     * of the ring, and for a follower that is not a candidate. */
    struct node_set collected_votes;
    uint32_t last_hop; /* last hop number used */
    uint8_t backoff;   /* how often the wait for an acknowledgement has been doubled */
    uint8_t pending_hop_count;
    struct pending_hop
        pending_hops[PENDING_HOPS_MAX]; /* [0, pending_hop_count), in any order; rest zero */
};

enum input_kind {
    INPUT_MESSAGE, /* one frame arrived for this node */
    INPUT_TIME,    /* time has passed; see elect_deadline() */
    INPUT_RESIGN,  /* the node is to hand over (rule 9); nothing happens unless it is LEADER */
};

struct input {
    enum input_kind kind;
    int64_t now_us;               /* the node's clock; never falls */
    struct membership membership; /* as it is at this very instant */
    struct message message;       /* INPUT_MESSAGE only; message.from != me */
};

/* What a step wants done, in order; every row is performed before the next step. */
enum effect_kind {
    EFFECT_PERSIST,  /* write hard_state, before any later SEND of this step */
    EFFECT_SEND,     /* message to node `to` */
    EFFECT_PRE_VOTE, /* facts for events, from here on: term, why */
    EFFECT_ROLE,     /* role, term, why */
    EFFECT_VOTE,     /* hard_state, until_us = when it expires, why */
    EFFECT_LEASE,    /* term, until_us, votes, why; call membership_record_grant() */
    EFFECT_FOLLOW,   /* hard_state, why */
    EFFECT_RELEASE,  /* hard_state.term and .voted = the vote that has expired, why */
    EFFECT_SKIP,     /* node `to` did not answer in time */
    EFFECT_DROP,     /* message, reason */
};

struct effect {
    enum effect_kind kind;
    uint8_t to;
    enum role role;
    enum reason reason;
    enum drop_reason drop_reason;
    struct hard_state hard_state;
    uint32_t term;
    int64_t until_us; /* the node's own clock */
    struct node_set votes;
    struct message message;
};

enum { EFFECTS_MAX = 32 };
struct effects {
    uint8_t count;
    struct effect items[EFFECTS_MAX];
};

/* Rule 0: boot or revive.  Overwrites *self.
 *   hard_state what the storage holds; {0, NODE_NONE} on the first boot
 *   hop_start  first hop number minus one; differs between lives of a node, so
 *              that an acknowledgement for an earlier life matches nothing
 *   out        at most one PERSIST (only when `stable-storage` is broken) */
void elect_start(struct elect *self, const struct elect_config *config, uint8_t id,
                 struct hard_state hard_state, uint32_t hop_start, int64_t now_us,
                 struct effects *out);

/* Apply one input: rule 6, then the input, then rule 5, then rule 1.
 *
 *   self    owned by the caller, once started by elect_start().
 *   input   borrowed for the call.
 *   out     overwritten.
 *
 * Total: every input is legal in every state; nothing to return.
 * Ensures: the term never falls (unless `term-order` is broken). */
void elect_step(struct elect *self, const struct elect_config *config, const struct input *input,
                struct effects *out);

/* What a step does for an acknowledgement itself, without rules 6, 5 and 1: stops waiting for that
 * hop. */
void elect_handle_ack(struct elect *self, const struct timers *timers, const struct message *ack,
                      int64_t now_us);

/* When INPUT_TIME will next have an effect; call elect_step then (a step too
 * early changes nothing; one INPUT_TIME step handles one missed hop, so ask
 * again after each).  May lie in the past. */
int64_t elect_deadline(const struct elect *self, const struct elect_config *config);

/* When rule 1, 5 or 6 is next due: elect_deadline() without the timeouts of hops. */
int64_t elect_role_deadline(const struct elect *self, const struct elect_config *config);
/* Rule 1: when a follower starts its next pre-vote, unless it votes before. */
int64_t elect_pre_vote_deadline(const struct elect *self, const struct elect_config *config);
/* Rule 2: how long before its vote expires node `id` already supports a pre-vote of `origin`.  For
 * a follower that a better candidate asks on the ring, this is one round without the old leader:
 * (N-1)*d.  Otherwise, and with QUORUM_NONE, it is 0. */
int64_t elect_pre_vote_grace_us(const struct elect_config *config, uint8_t id, enum role role,
                                uint8_t origin, bool direct);
/* Rule 7: how long the node waits for an acknowledgement now: TH, or more on slow links. */
int64_t elect_hop_timeout_us(const struct elect *self, const struct timers *timers);

/* Does the node hold a lease?  This is the only test of leadership; make it at the instant of
 * acting. */
static inline bool elect_is_leader(const struct elect *self, int64_t now_us) {
    return self->role == ROLE_LEADER && now_us < self->lease_until_us;
}
/* Has the node's vote ended, so that it may vote for any node? */
static inline bool elect_can_vote(const struct elect *self, int64_t now_us) {
    return now_us >= self->vote_until_us;
}

/* Does the node follow `leader`, or is it that leader itself? */
static inline bool elect_accepts_leader(const struct elect *self, uint8_t leader, int64_t now_us) {
    return self->id == leader || (self->is_following && self->hard_state.voted_for == leader &&
                                  !elect_can_vote(self, now_us));
}

/* Asserts the facts that hold in every reachable state of an unbroken node. */
void elect_check_invariants(const struct elect *self, const struct elect_config *config);

/* A ring in the given order.  Requires: order holds each of [0, nodes) once. */
void elect_set_ring(struct elect_config *config, const uint8_t *order, uint8_t nodes);
