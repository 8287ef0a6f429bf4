/* The election logic of one node, as a pure state machine.
 *
 * Chang-Roberts picks a candidate, and a lease makes it the only leader.  Messages travel around
 * the ring, starting at their origin.  A pre-vote only decides who should become a candidate.  A
 * heartbeat is both vote request and lease renewal, and safety depends on heartbeats alone.  After
 * voting, a node may not vote for another node until the vote timeout expires.  A message that
 * returns to its origin without a quorum is ignored.  The numbered rules are listed in protocol.h.
 *
 * There is no clock, I/O, allocation, global state or randomness, and the state contains no
 * pointers.  Each step takes a struct input and produces a struct effects.  The threads, the
 * simulator and the model checker all run this code.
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

#include <stdint.h>

#include "core/base/node.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"

enum role { ROLE_FOLLOWER, ROLE_CANDIDATE, ROLE_LEADER, ROLE_COUNT };
extern const char *const role_names[ROLE_COUNT];

/* Persistent state.  Written atomically, before any message that depends on it is sent. */
struct hard_state {
    uint32_t term;
    uint8_t voted_for; /* the vote in `term`, or NODE_NONE */
};

/* A sent message that awaits its acknowledgement (rule 7). */
struct pending_hop {
    struct message message; /* as sent, with its hop number */
    uint8_t to;
    int64_t deadline_us;
};
enum { PENDING_HOPS_MAX = 3 * NODES_MAX }; /* one per (kind, origin) */
/* Orders timed-out hops by kind and origin, not by age.  Resignations come first, so that their
 * receivers can vote for the next candidate. */
static inline bool pending_hop_precedes(const struct pending_hop *a, const struct pending_hop *b) {
    const bool is_resignation = a->message.kind == MESSAGE_RESIGNATION;
    if (is_resignation != (b->message.kind == MESSAGE_RESIGNATION))
        return is_resignation;
    if (a->message.kind != b->message.kind)
        return a->message.kind < b->message.kind;
    return a->message.origin < b->message.origin;
}

/* The state of one node.  All times are on its local monotonic clock. */
struct elect {
    uint8_t id;
    enum role role;
    struct hard_state hard_state;
    /* The node accepts hard_state.voted_for, another node, as the leader of its term. */
    bool is_following;
    int64_t vote_until_us;  /* until then, votes only for hard_state.voted_for */
    int64_t lease_until_us; /* LEADER only, else TIME_DISTANT_PAST */
    /* Fencing token: the term in which the lease was granted; 0 without a lease. */
    uint32_t lease_term;
    /* When the node last started a pre-vote or yielded to one.  TIME_DISTANT_PAST if it has done
     * neither since its last vote. */
    int64_t last_pre_vote_us;
    /* FOLLOWER only.  After resigning, a node supports lower-priority candidates until its next
     * vote or pre-vote. */
    bool resigned;
    int64_t candidate_since_us; /* CANDIDATE or LEADER, else TIME_DISTANT_PAST */
    int64_t next_heartbeat_us;  /* CANDIDATE or LEADER, else TIME_DISTANT_PAST */
    /* Supporters of this node's last message, including itself.  Empty once that message has
     * completed the ring, and for a follower with no pre-vote in progress. */
    struct node_set collected_votes;
    uint32_t last_hop;        /* last hop number used */
    uint8_t backoff_exponent; /* number of times the hop timeout has been doubled */
    uint8_t pending_hop_count;
    struct pending_hop pending_hops[PENDING_HOPS_MAX]; /* unordered; unused entries are zero */
};

enum input_kind {
    INPUT_MESSAGE, /* a message has arrived */
    INPUT_TIME,    /* time has passed; see elect_deadline_us() */
    INPUT_RESIGN,  /* request to resign (rule 9); ignored unless LEADER */
};

struct input {
    enum input_kind kind;
    int64_t now_us;               /* local clock; never decreases */
    struct membership membership; /* current snapshot */
    struct message message;       /* INPUT_MESSAGE only; never from this node */
};

/* The outputs of a step.  The caller performs them in order before the next step. */
enum effect_kind {
    EFFECT_PERSIST,  /* store hard_state before any later EFFECT_SEND */
    EFFECT_SEND,     /* send `message` to node `to` */
    EFFECT_PRE_VOTE, /* term, reason; this and the following kinds are reported as events */
    EFFECT_ROLE,     /* role, term, reason */
    EFFECT_VOTE,     /* hard_state, until_us (vote expiry), reason */
    EFFECT_LEASE,    /* term, until_us, votes, reason; call membership_record_grant() */
    EFFECT_FOLLOW,   /* hard_state, reason */
    EFFECT_RELEASE,  /* hard_state (the released vote), reason */
    EFFECT_SKIP,     /* node `to` did not acknowledge in time */
    EFFECT_DROP,     /* message, drop_reason */
};

struct effect {
    enum effect_kind kind;
    uint8_t to;
    enum role role;
    enum reason reason;
    enum drop_reason drop_reason;
    struct hard_state hard_state;
    uint32_t term;
    int64_t until_us; /* local clock */
    struct node_set votes;
    struct message message;
};

enum { EFFECTS_MAX = 32 };
struct effects {
    uint8_t count;
    struct effect items[EFFECTS_MAX];
};

/* Initializes a node on boot or restart (rule 0).
 *
 * `hard_state` is the stored state, or {0, NODE_NONE} on first boot.  Hop numbers start after
 * `hop_start`, which must differ between incarnations so that stale acknowledgements match nothing.
 * With `--break stable-storage`, `out` receives one EFFECT_PERSIST.  Otherwise `out` is empty.
 */
void elect_start(struct elect *self, const struct cluster_config *config, uint8_t id,
                 struct hard_state hard_state, uint32_t hop_start, int64_t now_us,
                 struct effects *out);

/* Applies rule 6, the input, rule 5 and rule 1, in that order, and overwrites *out with the
 * effects.  Every input is valid in every state.  The term never decreases, except with `--break
 * term-order`. */
void elect_step(struct elect *self, const struct cluster_config *config, const struct input *input,
                struct effects *out);

/* Handles an acknowledgement like elect_step(), but without applying rules 6, 5 and 1. */
void elect_handle_ack(struct elect *self, const struct timers *timers, const struct message *ack,
                      int64_t now_us);

/* Returns when to next call elect_step() with INPUT_TIME; the time may be in the past.  An early
 * call is harmless.  Each step handles one timed-out hop, so call this again after each step. */
int64_t elect_deadline_us(const struct elect *self, const struct cluster_config *config);

/* Returns when rule 1, 5 or 6 is next due: elect_deadline_us() without the hop timeouts. */
int64_t elect_role_deadline_us(const struct elect *self, const struct cluster_config *config);
/* Returns when a follower starts its next pre-vote, unless it votes first (rule 1). */
int64_t elect_pre_vote_deadline_us(const struct elect *self, const struct cluster_config *config);
/* Returns how long before its vote expires node `id` may support a pre-vote from `origin` (rule 2).
 * A follower allows one round without the old leader, if the origin has a higher priority and the
 * pre-vote travels on the ring.  With five nodes and hops of 1 ms, C supports A 4 ms early, but not
 * D.  Always 0 with QUORUM_NONE. */
int64_t elect_pre_vote_grace_us(const struct cluster_config *config, uint8_t id, enum role role,
                                uint8_t origin, bool direct);
/* Returns the current acknowledgement timeout: hop_timeout_us, with backoff on slow links (rule
 * 7). */
int64_t elect_hop_timeout_us(const struct elect *self, const struct timers *timers);

/* Returns true if the node holds a valid lease.  This is the only test of leadership; call it
 * immediately before acting as leader. */
static inline bool elect_is_leader(const struct elect *self, int64_t now_us) {
    return self->role == ROLE_LEADER && now_us < self->lease_until_us;
}
/* Returns true if the node's last vote has expired, so that it may vote for any node. */
static inline bool elect_can_vote(const struct elect *self, int64_t now_us) {
    return now_us >= self->vote_until_us;
}

/* Returns true if the node follows `leader` or is `leader`. */
static inline bool elect_accepts_leader(const struct elect *self, uint8_t leader, int64_t now_us) {
    return self->id == leader || (self->is_following && self->hard_state.voted_for == leader &&
                                  !elect_can_vote(self, now_us));
}

/* Asserts the invariants of every reachable state. */
void elect_check_invariants(const struct elect *self, const struct cluster_config *config);

/* Sets the ring order.  `order` must be a permutation of [0, nodes). */
void elect_set_ring(struct cluster_config *config, const uint8_t *order, uint8_t nodes);
