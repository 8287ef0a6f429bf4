/* The built-in election: one function per rule, and elect_step(), which applies them.
 *
 * This is Raft's election with pre-votes and leases, but messages travel around a ring.  The node
 * that creates a message is its origin.  Each node that agrees adds itself to message.votes and
 * forwards the message one hop, until it returns to the origin, which counts the votes.
 *
 * A pre-vote asks which nodes could vote, without changing any term.  Among competing nodes, the
 * one with the highest priority (lowest ID) wins, as in Chang-Roberts.  A heartbeat is both vote
 * request and lease renewal: a quorum of votes makes its origin the leader for the lease time L,
 * counted from when it was sent.  A voter may not vote for another node for the vote timeout P,
 * which is longer than L, so leases never overlap.  A resignation releases the votes early.
 *
 * The other timers are the heartbeat interval H, the pre-vote interval E and the hop timeout TH.
 * All times are on the node's local clock.  Rule numbers match `ringleader list rules`.
 *
 * To read the real protocol, treat every is_broken(step, RULE_...) as false: `--break` uses these
 * to disable one safeguard.  Under QUORUM_NONE, the textbook ring, votes are not counted.
 */
#include "core/election/elect.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

const char *const role_names[ROLE_COUNT] = { "follower", "candidate", "leader" };

/* The arguments shared by all rules during one step. */
struct step_context {
    struct elect *self;
    const struct cluster_config *config;
    struct membership membership;
    int64_t now_us;
    struct effects *out;
};

static bool is_broken(const struct step_context *step, enum rule rule) {
    return rule_is_broken(step->config->broken_rules, rule);
}

static bool can_vote(const struct step_context *step) {
    return elect_can_vote(step->self, step->now_us);
}

static bool is_quorum(const struct step_context *step, struct node_set votes) {
    return quorum_reached(step->config->policy, step->config->node_count, step->membership.members,
                          votes);
}

/* Returns true if nodes may bypass the ring (rule 8). */
static bool can_broadcast(const struct cluster_config *config) {
    return config->policy != QUORUM_NONE &&
           !rule_is_broken(config->broken_rules, RULE_DIRECT_MESSAGES);
}

/* Returns true if another node was granted a lease in our term or a later one.  Only the policy
 * `active` needs this check, because quorums of different memberships need not intersect.  We may
 * still renew our own lease if its term is the highest granted. */
static bool term_is_taken(const struct step_context *step) {
    const uint32_t granted = step->membership.granted_term;
    return step->config->policy == QUORUM_ACTIVE && !is_broken(step, RULE_GRANTED_TERM) &&
           step->self->hard_state.term <= granted && step->self->lease_term != granted;
}

/* Terms saturate instead of wrapping, so that no message can make a term decrease. */
static uint32_t next_term(uint32_t term) {
    return term == UINT32_MAX ? term : term + 1;
}

/* ---- effects ------------------------------------------------------------- */

/* Appends an effect and returns it for the caller to fill in. */
static struct effect *emit(const struct step_context *step) {
    REQUIRE(step->out->count < EFFECTS_MAX);
    return &step->out->items[step->out->count++];
}

static void emit_drop(const struct step_context *step, struct message message,
                      enum drop_reason reason) {
    /* Our own message has no hop number if it was never sent, so there is nothing to drop. */
    if (message.from == step->self->id && message.hop == 0)
        return;
    *emit(step) = (struct effect){ .kind = EFFECT_DROP, .message = message, .drop_reason = reason };
}

static void emit_role(const struct step_context *step, enum reason reason) {
    const struct elect *self = step->self;
    *emit(step) = (struct effect){
        .kind = EFFECT_ROLE, .role = self->role, .term = self->hard_state.term, .reason = reason
    };
}

/* Sets the term and vote, and requests that they be stored before any later send. */
static void persist(const struct step_context *step, uint32_t term, uint8_t voted_for) {
    step->self->hard_state = (struct hard_state){ .term = term, .voted_for = voted_for };
    *emit(step) = (struct effect){ .kind = EFFECT_PERSIST, .hard_state = step->self->hard_state };
}

/* Reports the node's term and vote as an EFFECT_VOTE, EFFECT_FOLLOW or EFFECT_RELEASE. */
static void emit_vote(const struct step_context *step, enum effect_kind kind, enum reason reason) {
    const struct elect *self = step->self;
    *emit(step) = (struct effect){ .kind = kind,
                                   .reason = reason,
                                   .hard_state = self->hard_state,
                                   .term = self->hard_state.term,
                                   .until_us = self->vote_until_us };
}

static int64_t vote_expiry_us(const struct step_context *step) {
    const struct timers *timers = &step->config->timers;
    if (is_broken(step, RULE_LEASE_WITHIN_VOTES))
        return step->now_us + timers->lease_us / 2;
    return step->now_us + timers->vote_timeout_us;
}

/* Gives up any lease.  The term, the vote and its expiry are unchanged. */
static void become_follower(const struct step_context *step, enum reason reason) {
    struct elect *self = step->self;
    if (self->role == ROLE_FOLLOWER)
        return;

    self->role = ROLE_FOLLOWER;
    self->lease_until_us = TIME_DISTANT_PAST;
    self->lease_term = 0;
    self->candidate_since_us = TIME_DISTANT_PAST;
    self->next_heartbeat_us = TIME_DISTANT_PAST;
    self->collected_votes = SET_EMPTY;
    emit_role(step, reason);
}

/* ---- rule 7: hops ---------------------------------------------------------- */

/* Returns the first node after `after` that should receive a message from `origin`, skipping absent
 * nodes.  Returns this node if its own message has completed the ring, and NODE_NONE if no node is
 * left: a message never passes its origin. */
static uint8_t next_target(const struct step_context *step, uint8_t after, uint8_t origin) {
    const uint8_t id = step->self->id;
    /* Without skipping, only the direct neighbour is ever tried. */
    if (is_broken(step, RULE_HOP_SKIP))
        return after == id ? step->config->next[id] : NODE_NONE;
    if (after == origin && after != id)
        return NODE_NONE; /* the origin itself timed out */

    uint8_t target = step->config->next[after];
    while (target != id && target != origin && set_has(step->membership.absent, target)) {
        target = step->config->next[target];
    }

    if (target != id && set_has(step->membership.absent, target))
        return NODE_NONE; /* the origin is down */
    return target;
}

int64_t elect_hop_timeout_us(const struct elect *self, const struct timers *timers) {
    int64_t wait_us = timers->hop_timeout_us;
    for (int i = 0; i < self->backoff_exponent; i++)
        wait_us *= 2;
    return wait_us;
}

static void remove_pending_hop(struct elect *self, int index) {
    for (int i = index; i + 1 < self->pending_hop_count; i++)
        self->pending_hops[i] = self->pending_hops[i + 1];
    self->pending_hop_count--;
    self->pending_hops[self->pending_hop_count] = (struct pending_hop){};
}

/* Sends a message to `to` with a new hop number and starts the hop timeout. */
static void send_hop(const struct step_context *step, struct message message, uint8_t to) {
    struct elect *self = step->self;
    message.from = self->id;
    message.hop = ++self->last_hop;
    message.hop_sent_us = step->now_us;

    /* forward() keeps at most one pending hop per kind and origin. */
    REQUIRE(self->pending_hop_count < PENDING_HOPS_MAX);
    self->pending_hops[self->pending_hop_count++] =
        (struct pending_hop){ .message = message,
                              .to = to,
                              .deadline_us = step->now_us +
                                             elect_hop_timeout_us(self, &step->config->timers) };
    *emit(step) = (struct effect){ .kind = EFFECT_SEND, .to = to, .message = message };
}

/* Rule 7: sends a message to the next node after `after`, or drops it if none is left.  Returns
 * true if our own message has completed the ring instead; the caller must then process it. */
static bool send_to_next(const struct step_context *step, struct message message, uint8_t after) {
    const uint8_t to = next_target(step, after, message.origin);
    if (to == step->self->id)
        return true;
    if (to == NODE_NONE)
        emit_drop(step, message, DROP_UNANSWERED);
    else
        send_hop(step, message, to);

    return false;
}

/* Returns true if `new` makes the unacknowledged message `old` obsolete: both have the same origin
 * and kind.  A resignation also supersedes earlier heartbeats, or the next node could vote for a
 * leader after learning that it resigned. */
static bool supersedes(const struct message *new, const struct message *old) {
    if (new->origin != old->origin)
        return false;

    const bool is_resignation = new->kind == MESSAGE_RESIGNATION && old->kind == MESSAGE_HEARTBEAT;
    return new->kind == old->kind || (is_resignation && old->term <= new->term);
}

/* Forwards a message along the ring and drops the pending hops that it supersedes.  Returns true if
 * the message is our own and all other nodes are absent. */
static bool forward(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    for (int i = 0; i < self->pending_hop_count;) {
        const struct message old = self->pending_hops[i].message;
        if (!supersedes(&message, &old)) {
            i++;
            continue;
        }

        remove_pending_hop(self, i);
        emit_drop(step, old, DROP_SUPERSEDED);

        /* An unresponsive node never resets the backoff.  If every message were superseded before
         * its timeout, that node would never be skipped, and only rule 8 could bypass it. */
        if (self->backoff_exponent > 0 && !can_broadcast(step->config))
            self->backoff_exponent--;
    }

    return send_to_next(step, message, self->id);
}

void elect_handle_ack(struct elect *self, const struct timers *timers, const struct message *ack,
                      int64_t now_us) {
    /* An acknowledgement echoes the send time of its hop, so both times are on our clock. */
    const int64_t rtt_us = now_us - ack->hop_sent_us;
    const int64_t wait_us = elect_hop_timeout_us(self, timers);

    /* A late acknowledgement means that links are slower than the timers assume.  Double the
     * timeout, up to about H, or every message would be sent twice. */
    if (rtt_us <= timers->hop_timeout_us)
        self->backoff_exponent = 0;
    else if (rtt_us > wait_us && wait_us < timers->heartbeat_us)
        self->backoff_exponent++;

    for (int i = 0; i < self->pending_hop_count; i++) {
        if (self->pending_hops[i].message.hop != ack->hop)
            continue;
        remove_pending_hop(self, i);
        return;
    }
}

/* ---- rule 8: broadcast ---- */

/* Rule 8: sends a message directly to all nodes, without acknowledgements, because the last one did
 * not complete the ring.  Pre-votes skip higher-priority nodes, which would reject them. */
static void broadcast(const struct step_context *step, struct message message) {
    const uint8_t id = step->self->id;
    message.direct = true;
    if (message.kind == MESSAGE_HEARTBEAT)
        message.reason = REASON_NOT_RETURNED;

    for (uint8_t to = step->config->next[id]; to != id; to = step->config->next[to]) {
        const bool has_higher_priority = message.kind == MESSAGE_PRE_VOTE && to < id;
        if (has_higher_priority || set_has(step->membership.absent, to))
            continue;
        *emit(step) = (struct effect){ .kind = EFFECT_SEND, .to = to, .message = message };
    }
}

/* Forwards another node's message along the ring, or returns it to its origin if it came
 * directly. */
static void relay(const struct step_context *step, struct message message) {
    if (!message.direct) {
        (void)forward(step, message); /* only true for our own messages */
        return;
    }

    message.from = step->self->id;
    *emit(step) = (struct effect){ .kind = EFFECT_SEND, .to = message.origin, .message = message };
}

/* Merges a direct reply into the collected votes and copies the total to *message.  No-op for a
 * ring message or if we are no longer collecting votes. */
static void collect_votes(const struct step_context *step, struct message *message) {
    struct elect *self = step->self;
    if (!message->direct || set_is_empty(self->collected_votes))
        return;

    self->collected_votes = set_union(self->collected_votes, message->votes);
    message->votes = self->collected_votes;
}

/* Returns true if every node that is not absent supports our last message. */
static bool all_have_voted(const struct step_context *step) {
    const struct node_set all =
        set_minus(set_all(step->config->node_count), step->membership.absent);
    return set_is_empty(set_minus(all, step->self->collected_votes));
}

/* ---- rules 2 and 4: our own message has returned ---- */

/* Returns false only if the term has saturated and the node voted for another node in it. */
static bool may_vote_for_itself(const struct elect *self) {
    return self->hard_state.term < UINT32_MAX || self->hard_state.voted_for == self->id;
}

/* Rule 2: handles our own pre-vote, or a direct reply to it.  Becomes a candidate in the next term
 * if a quorum supports us and we are still a follower that can vote and has not yielded. */
static void on_own_pre_vote(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    if (self->role == ROLE_FOLLOWER)
        collect_votes(step, &message);

    if (self->role != ROLE_FOLLOWER) {
        emit_drop(step, message, DROP_NOT_FOLLOWER);
    } else if (!can_vote(step) || !may_vote_for_itself(self)) {
        emit_drop(step, message, DROP_VOTED_MEANWHILE);
    } else if (set_is_empty(self->collected_votes)) {
        emit_drop(step, message, DROP_YIELDED);
    } else if (!is_broken(step, RULE_PRE_VOTE_QUORUM) && !is_quorum(step, message.votes)) {
        /* Direct replies accumulate, so this one is not dropped. */
        if (!message.direct)
            emit_drop(step, message, DROP_NO_QUORUM);
    } else {
        /* The ring works, so the first heartbeat need not be broadcast. */
        if (!message.direct)
            self->collected_votes = SET_EMPTY;

        persist(step, next_term(self->hard_state.term), self->id);
        self->is_following = false;
        self->role = ROLE_CANDIDATE;
        self->candidate_since_us = step->now_us;
        self->next_heartbeat_us = step->now_us; /* rule 5 sends it later in this step */
        emit_role(step, REASON_PRE_VOTE_WON);
    }
}

/* Acquires or renews the lease until `lease_us`.  `votes` is the quorum. */
static void grant_lease(const struct step_context *step, int64_t lease_us, struct node_set votes) {
    struct elect *self = step->self;
    self->lease_until_us = lease_us;
    self->lease_term = self->hard_state.term;
    if (self->role != ROLE_LEADER) {
        self->role = ROLE_LEADER;
        emit_role(step, REASON_QUORUM_VOTED);
    }

    *emit(step) = (struct effect){ .kind = EFFECT_LEASE,
                                   .reason = REASON_QUORUM_VOTED,
                                   .term = self->lease_term,
                                   .until_us = self->lease_until_us,
                                   .votes = votes };
}

/* Rule 4: handles our own heartbeat, or a direct reply to it.  A quorum in our term grants or
 * renews the lease.  The lease counts from the send time, because no vote can be older.  Also moves
 * to a higher term if a voter needs it. */
static void on_own_heartbeat(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const int64_t lease_start_us =
        is_broken(step, RULE_LEASE_FROM_SEND) ? step->now_us : message.sent_us;
    const int64_t lease_us = lease_start_us + step->config->timers.lease_us;
    enum reason reason = REASON_TERM_NEEDED;
    if (self->role == ROLE_FOLLOWER) {
        emit_drop(step, message, DROP_NOT_LEADING);
        return;
    }

    /* Our latest heartbeat was sent H before the next one is due. */
    const bool in_my_term =
        message.term == self->hard_state.term || is_broken(step, RULE_REPLY_TERM);
    const bool is_latest = in_my_term && message.sent_us + step->config->timers.heartbeat_us ==
                                             self->next_heartbeat_us;

    /* Another node has led in this term, so we need a later one. */
    if (in_my_term && term_is_taken(step) && message.needed_term <= step->membership.granted_term) {
        message.needed_term = next_term(step->membership.granted_term);
        reason = REASON_TERM_TAKEN;
    }

    /* Count the votes.  Unless collected_votes is cleared, rule 5 broadcasts the next heartbeat. */
    if (is_latest)
        collect_votes(step, &message);
    const bool has_quorum = is_quorum(step, message.votes) || is_broken(step, RULE_REPLY_QUORUM);
    if (!message.direct &&
        ((is_latest && has_quorum) || message.needed_term > self->hard_state.term)) {
        self->collected_votes = SET_EMPTY; /* the ring works */
    }

    /* Grant the lease, or report why not. */
    if (!in_my_term) {
        emit_drop(step, message, DROP_OTHER_TERM);
    } else if (term_is_taken(step)) {
        emit_drop(step, message, DROP_SPENT_TERM);
    } else if (!has_quorum) {
        /* Direct replies accumulate, so this one is not dropped. */
        if (!message.direct)
            emit_drop(step, message, DROP_NO_QUORUM);
    } else if (lease_us <= step->now_us) {
        emit_drop(step, message, DROP_TOO_LATE);
    } else if (lease_us <= self->lease_until_us) {
        /* A newer heartbeat has already renewed the lease. */
        if (!message.direct)
            emit_drop(step, message, DROP_OVERTAKEN);
    } else {
        grant_lease(step, lease_us, message.votes);
    }

    /* Leader or not, move to the term that a voter needs and vote for ourselves in it. */
    if (message.needed_term > self->hard_state.term) {
        persist(step, message.needed_term, self->id);
        emit_role(step, reason);
        /* Heartbeats in flight are now stale, and other nodes may soon start a pre-vote. */
        if (!is_broken(step, RULE_TERM_AT_ONCE))
            self->next_heartbeat_us = step->now_us;
    }
}

/* Handles a message that has returned to its origin.  A resignation needs no action. */
static void on_own_message(const struct step_context *step, struct message message) {
    if (message.kind == MESSAGE_PRE_VOTE)
        on_own_pre_vote(step, message);
    if (message.kind == MESSAGE_HEARTBEAT)
        on_own_heartbeat(step, message);
}

/* ---- rules 2 and 3: messages from other nodes ---- */

/* Returns true if the next pre-vote is broadcast: an earlier one since the last vote produced no
 * leader, so the ring may be broken. */
static bool is_retry(const struct elect *self, const struct cluster_config *config) {
    return self->last_pre_vote_us != TIME_DISTANT_PAST && can_broadcast(config);
}

/* Returns this node's pre-vote delay, staggered so that the highest-priority node wins when all
 * start together.  A broadcast pre-vote is decided within TH, so retries are TH apart. */
static int64_t pre_vote_stagger_us(const struct elect *self, const struct cluster_config *config) {
    const struct timers *timers = &config->timers;
    return self->id * (is_retry(self, config) ? timers->hop_timeout_us : timers->stagger_us);
}

/* Withdraws our pre-vote in favour of a higher-priority node, and postpones the next one by E. */
static void yield_to_candidate(const struct step_context *step, struct message message) {
    struct elect *self = step->self;

    /* In the textbook ring no node yields. */
    if (step->config->policy == QUORUM_NONE || is_broken(step, RULE_GIVE_WAY))
        return;

    int64_t pre_vote_us = step->now_us;
    /* On a broadcast retry, wait only TH, or a higher-priority node that keeps failing would block
     * us forever.  This cancels the delay that elect_pre_vote_deadline_us() adds. */
    if (message.direct && self->last_pre_vote_us != TIME_DISTANT_PAST) {
        pre_vote_us += step->config->timers.hop_timeout_us -
                       step->config->timers.pre_vote_interval_us -
                       pre_vote_stagger_us(self, step->config);
    }

    self->collected_votes = SET_EMPTY;
    if (pre_vote_us > self->last_pre_vote_us)
        self->last_pre_vote_us = pre_vote_us;
}

int64_t elect_pre_vote_grace_us(const struct cluster_config *config, uint8_t id, enum role role,
                                uint8_t origin, bool direct) {
    if (role != ROLE_FOLLOWER || origin >= id || direct)
        return 0;

    /* Without a quorum no votes are counted, so the pre-vote is the only safeguard. */
    if (config->policy == QUORUM_NONE)
        return 0;

    /* Votes for a failed leader expire in ring order, and the first pre-vote follows close behind.
     * If it travels faster than the last heartbeat did, it meets votes that are about to expire.
     * These need not block it, because the vote request comes a round later.  Safety is unaffected:
     * rule 3 has no grace period. */
    return (config->node_count - 1) * config->timers.hop_us;
}

/* Rule 2: handles another node's pre-vote.  Supports and relays it if our vote has (nearly) expired
 * and either the origin has higher priority or we have just resigned.  Otherwise drops it, so that
 * only the highest-priority pre-vote completes the ring. */
static void on_pre_vote(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const bool has_priority = message.origin < self->id || self->resigned;
    const int64_t grace_us =
        elect_pre_vote_grace_us(step->config, self->id, self->role, message.origin, message.direct);
    const bool can_vote_in_time = elect_can_vote(self, step->now_us + grace_us);

    if (!can_vote_in_time && !is_broken(step, RULE_LEADER_STICKINESS)) {
        emit_drop(step, message, DROP_VOTE_STILL_VALID);
    } else if (!has_priority && !is_broken(step, RULE_EXTINCTION)) {
        emit_drop(step, message, DROP_LOWER_PRIORITY);
    } else {
        if (has_priority)
            yield_to_candidate(step, message);
        message.votes = set_with(message.votes, self->id);
        /* Record in the trace whether the origin has priority only because we resigned. */
        message.reason = message.origin > self->id && self->resigned ? REASON_YIELDS_AFTER_RESIGNING
                                                                     : REASON_HIGHER_PRIORITY;
        if (can_vote_in_time && !can_vote(step))
            message.reason = REASON_VOTE_EXPIRING;
        relay(step, message);
    }
}

/* Rule 3: decides whether to vote for the origin of a heartbeat.  A node renews its vote unless the
 * term is lower.  It votes for a different node only if its vote has expired and the term is
 * higher.  Returns the reason; see reason_rejects_vote(). */
static enum reason decide_vote(const struct step_context *step, struct message message) {
    const struct hard_state current = step->self->hard_state;
    const bool is_same_candidate = message.origin == current.voted_for;

    if (is_same_candidate && message.term >= current.term)
        return REASON_VOTE_RENEWED;
    if (can_vote(step) && message.term > current.term)
        return REASON_NEW_VOTE;
    /* From here on, only a broken rule can grant the vote. */
    if (is_broken(step, RULE_TERM_ORDER) && (is_same_candidate || can_vote(step)))
        return REASON_ANY_TERM;
    if (!can_vote(step))
        return REASON_VOTE_STILL_VALID;

    const bool is_second = is_broken(step, RULE_VOTE_ONCE) && message.term == current.term;
    return is_second ? REASON_SECOND_VOTE : REASON_LOW_TERM;
}

/* Votes for the origin of a heartbeat: persists the vote, restarts the vote timeout and becomes its
 * follower. */
static void vote_for(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const struct hard_state vote = { .term = message.term, .voted_for = message.origin };
    /* Every vote is reported, but EFFECT_FOLLOW is omitted for a renewal. */
    const bool follows_already = self->is_following && !can_vote(step) &&
                                 self->hard_state.term == vote.term &&
                                 self->hard_state.voted_for == vote.voted_for;

    if (self->hard_state.term != vote.term || self->hard_state.voted_for != vote.voted_for) {
        persist(step, vote.term, vote.voted_for);
    }

    if (!is_broken(step, RULE_VOTE_TIMEOUT))
        self->vote_until_us = vote_expiry_us(step);
    become_follower(step, REASON_VOTED_FOR_ANOTHER);

    self->is_following = true;
    self->resigned = false;
    self->last_pre_vote_us = TIME_DISTANT_PAST;
    self->collected_votes = SET_EMPTY;

    emit_vote(step, EFFECT_VOTE, message.reason);
    if (!follows_already)
        emit_vote(step, EFFECT_FOLLOW, message.reason);
}

/* Rule 3: handles another node's heartbeat.  Relays it even without our vote, because the other
 * nodes may still form a quorum. */
static void on_heartbeat(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    /* Without quorums there can be two leaders; the lower-priority one steps down. */
    if (step->config->policy == QUORUM_NONE && message.origin < self->id) {
        become_follower(step, REASON_HIGHER_PRIORITY_LEADER);
    }

    message.reason = decide_vote(step, message);
    if (!reason_rejects_vote(message.reason)) {
        vote_for(step, message);
        message.votes = set_with(message.votes, self->id);
    } else if ((can_vote(step) || is_broken(step, RULE_HIGHER_TERM_WHEN_FREE)) &&
               !is_broken(step, RULE_HIGHER_TERM)) {
        /* Only the term prevents our vote, so report the term that we need. */
        const uint32_t needed_term = next_term(self->hard_state.term);
        if (message.needed_term < needed_term)
            message.needed_term = needed_term;
    } else if (message.direct) {
        return; /* no reply needed */
    }

    relay(step, message);
}

/* ---- stepping down, and rule 9: resignation ---- */

/* Stops being a leader or candidate.  The node's vote for itself only protected its own lease,
 * which can no longer be granted.  It may therefore vote for others immediately, but starts no
 * pre-vote before that vote would have expired. */
static void step_down(const struct step_context *step, enum reason reason) {
    struct elect *self = step->self;
    become_follower(step, reason);
    if (is_broken(step, RULE_RELEASE))
        return;
    if (!can_vote(step))
        /* elect_pre_vote_deadline_us() adds E back. */
        self->last_pre_vote_us = self->vote_until_us - step->config->timers.pre_vote_interval_us;

    self->vote_until_us = step->now_us;
}

/* Rule 9: steps down and sends a resignation around the ring, so that voters need not wait for
 * their votes to expire. */
static void on_resign(const struct step_context *step) {
    struct elect *self = step->self;
    if (self->role != ROLE_LEADER)
        return;

    const struct message message = { .kind = MESSAGE_RESIGNATION,
                                     .reason = REASON_RESIGNED,
                                     .origin = self->id,
                                     .term = self->hard_state.term };

    step_down(step, REASON_RESIGNED);
    self->resigned = !is_broken(step, RULE_RESIGNED_GOES_LAST);
    (void)forward(step, message); /* true only if there is no other node */
}

/* Rule 9: handles another node's resignation.  Releases our vote for that node if it was cast in
 * the resignation's term or earlier, because the node's next term is higher (unless terms have
 * saturated).  A delayed resignation never releases a vote from a later term. */
static void on_resignation(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const bool is_covered = self->hard_state.term <= message.term && message.term < UINT32_MAX;
    message.reason = REASON_NO_VOTE_TO_RELEASE;
    if (!can_vote(step) && self->hard_state.voted_for == message.origin &&
        (is_covered || is_broken(step, RULE_RELEASE_TERM))) {
        message.reason = REASON_RELEASED;
        /* Backdate by one slot, so that the node with the second-highest priority starts its
         * pre-vote immediately. */
        self->vote_until_us = step->now_us - step->config->timers.stagger_us;
        emit_vote(step, EFFECT_RELEASE, REASON_RELEASED);
    }

    relay(step, message);
}

/* ---- inputs ----------------------------------------------------------------- */

/* Acknowledges a message from another node and dispatches on its kind. */
static void on_message(const struct step_context *step, struct message message) {
    const uint8_t id = step->self->id;
    const uint8_t nodes = step->config->node_count;

    if (message.from >= nodes || message.from == id || message.origin >= nodes)
        return;

    switch (message.kind) {
    case MESSAGE_ACKNOWLEDGEMENT:
        elect_handle_ack(step->self, &step->config->timers, &message, step->now_us);
        return;
    case MESSAGE_PRE_VOTE:
    case MESSAGE_HEARTBEAT:
    case MESSAGE_RESIGNATION:
        break;
    case MESSAGE_COUNT:
        return;
    }

    /* Acknowledge even a message that is then rejected, or the sender would consider us down. */
    if (!message.direct) {
        *emit(step) = (struct effect){ .kind = EFFECT_SEND,
                                       .to = message.from,
                                       .message = { .kind = MESSAGE_ACKNOWLEDGEMENT,
                                                    .from = id,
                                                    .origin = message.origin,
                                                    .hop = message.hop,
                                                    .hop_sent_us = message.hop_sent_us } };
    }

    if (message.origin == id)
        on_own_message(step, message);
    else if (message.kind == MESSAGE_PRE_VOTE)
        on_pre_vote(step, message);
    else if (message.kind == MESSAGE_HEARTBEAT)
        on_heartbeat(step, message);
    else
        on_resignation(step, message);
}

/* Rule 7: on a hop timeout, skips the unresponsive node and tries its successor.  Handles one hop
 * per step, in the order of pending_hop_precedes(). */
static void on_time(const struct step_context *step) {
    struct elect *self = step->self;
    int index = -1;
    for (int i = 0; i < self->pending_hop_count; i++) {
        if (step->now_us < self->pending_hops[i].deadline_us)
            continue;
        if (index < 0 || pending_hop_precedes(&self->pending_hops[i], &self->pending_hops[index]))
            index = i;
    }

    if (index < 0)
        return;

    struct pending_hop missed = self->pending_hops[index];
    remove_pending_hop(self, index);
    *emit(step) =
        (struct effect){ .kind = EFFECT_SKIP, .to = missed.to, .message = missed.message };

    missed.message.reason = REASON_HOP_TIMEOUT;
    if (send_to_next(step, missed.message, missed.to))
        on_own_message(step, missed.message);
}

/* ---- rules 6, 5, 1 ------------------------------------------------------------ */

/* Rule 6: a leader steps down when its lease expires, and a candidate if it gets no lease within
 * L. */
static void rule_6_step_down(const struct step_context *step) {
    const struct elect *self = step->self;
    if (self->role == ROLE_LEADER && step->now_us >= self->lease_until_us) {
        step_down(step, REASON_LEASE_EXPIRED);
    } else if (self->role == ROLE_CANDIDATE && !is_broken(step, RULE_CANDIDATE_TIMEOUT) &&
               step->now_us >= self->candidate_since_us + step->config->timers.lease_us) {
        step_down(step, REASON_CANDIDATE_TIMEOUT);
    }
}

/* Rule 5: every H, a candidate or leader renews its vote for itself and sends a heartbeat. */
static void rule_5_heartbeat(const struct step_context *step) {
    struct elect *self = step->self;
    if (self->role == ROLE_FOLLOWER || step->now_us < self->next_heartbeat_us)
        return;

    self->next_heartbeat_us = step->now_us + step->config->timers.heartbeat_us;
    if (!is_broken(step, RULE_OWN_VOTE_TIMEOUT))
        self->vote_until_us = vote_expiry_us(step);
    emit_vote(step, EFFECT_VOTE, REASON_HEARTBEAT);

    const struct message message = { .kind = MESSAGE_HEARTBEAT,
                                     .reason = REASON_HEARTBEAT,
                                     .of_candidate = self->role == ROLE_CANDIDATE,
                                     .from = self->id,
                                     .origin = self->id,
                                     .votes = set_of(self->id),
                                     .term = self->hard_state.term,
                                     .sent_us = step->now_us };

    /* collected_votes is non-empty if our last message did not complete the ring with a quorum.  In
     * that case broadcast, and also retry the ring once all nodes have replied. */
    const bool use_broadcast = can_broadcast(step->config) && !set_is_empty(self->collected_votes);
    const bool on_ring = !use_broadcast || all_have_voted(step);
    self->collected_votes = set_of(self->id);
    if (use_broadcast)
        broadcast(step, message);

    /* If nothing was sent on the ring, count our own vote now: it may be a quorum by itself. */
    if (!on_ring || forward(step, message))
        on_own_heartbeat(step, message);
}

int64_t elect_pre_vote_deadline_us(const struct elect *self, const struct cluster_config *config) {
    const struct timers *timers = &config->timers;
    int64_t deadline_us = self->vote_until_us;
    if (self->last_pre_vote_us != TIME_DISTANT_PAST &&
        self->last_pre_vote_us + timers->pre_vote_interval_us > deadline_us) {
        deadline_us = self->last_pre_vote_us + timers->pre_vote_interval_us;
    }

    return deadline_us + pre_vote_stagger_us(self, config);
}

/* Rule 1: a follower whose vote has expired starts a pre-vote, on the ring or, on a retry, by
 * broadcast. */
static void rule_1_pre_vote(const struct step_context *step) {
    struct elect *self = step->self;
    if (self->role != ROLE_FOLLOWER ||
        step->now_us < elect_pre_vote_deadline_us(self, step->config))
        return;

    const bool use_broadcast = is_retry(self, step->config);
    self->last_pre_vote_us = step->now_us;
    self->collected_votes = set_of(self->id);
    self->is_following = false;
    self->resigned = false;

    const enum reason reason = use_broadcast ? REASON_RETRY : REASON_PRE_VOTE_DUE;
    *emit(step) =
        (struct effect){ .kind = EFFECT_PRE_VOTE, .reason = reason, .term = self->hard_state.term };

    const struct message message = { .kind = MESSAGE_PRE_VOTE,
                                     .reason = reason,
                                     .from = self->id,
                                     .origin = self->id,
                                     .votes = set_of(self->id) };
    if (use_broadcast)
        broadcast(step, message);
    else if (!forward(step, message))
        return;

    /* Nothing was sent on the ring.  If the node is a quorum by itself, it wins in this step. */
    on_own_pre_vote(step, message);
    rule_5_heartbeat(step);
}

/* ---- entry points ---- */

void elect_start(struct elect *self, const struct cluster_config *config, uint8_t id,
                 struct hard_state hard_state, uint32_t hop_start, int64_t now_us,
                 struct effects *out) {
    REQUIRE(id < config->node_count);

    out->count = 0;
    const bool storage_lost = rule_is_broken(config->broken_rules, RULE_STABLE_STORAGE);

    /* A node that has ever voted must honour a vote that it may have cast just before the crash. */
    const bool must_wait = hard_state.voted_for != NODE_NONE &&
                           !rule_is_broken(config->broken_rules, RULE_WAIT_AFTER_REVIVE);
    *self = (struct elect){
        .id = id,
        .role = ROLE_FOLLOWER,
        .hard_state =
            storage_lost ? (struct hard_state){ .term = 0, .voted_for = NODE_NONE } : hard_state,
        .vote_until_us = must_wait ? now_us + config->timers.vote_timeout_us : now_us,
        .lease_until_us = TIME_DISTANT_PAST,
        .last_pre_vote_us = TIME_DISTANT_PAST,
        .candidate_since_us = TIME_DISTANT_PAST,
        .next_heartbeat_us = TIME_DISTANT_PAST,
        .last_hop = hop_start,
    };
    if (!storage_lost)
        return;

    /* `stable-storage` is broken: erase the stored term and vote too. */
    const struct step_context step = {
        .self = self, .config = config, .now_us = now_us, .out = out
    };
    persist(&step, 0, NODE_NONE);
}

void elect_step(struct elect *self, const struct cluster_config *config, const struct input *input,
                struct effects *out) {
    out->count = 0;
    const struct step_context step = { .self = self,
                                       .config = config,
                                       .membership = input->membership,
                                       .now_us = input->now_us,
                                       .out = out };

    /* Must come first, so that a leader that resumes after its lease expired cannot renew it. */
    rule_6_step_down(&step);

    switch (input->kind) {
    case INPUT_MESSAGE:
        on_message(&step, input->message);
        break;
    case INPUT_TIME:
        on_time(&step);
        break;
    case INPUT_RESIGN:
        on_resign(&step);
        break;
    }

    rule_5_heartbeat(&step);
    rule_1_pre_vote(&step);
}

/* ---- deadlines and invariants --------------------------------------------------- */

int64_t elect_role_deadline_us(const struct elect *self, const struct cluster_config *config) {
    switch (self->role) {
    case ROLE_FOLLOWER:
        return elect_pre_vote_deadline_us(self, config);
    case ROLE_LEADER:
        return time_min(self->next_heartbeat_us, self->lease_until_us);
    case ROLE_CANDIDATE:
        if (rule_is_broken(config->broken_rules, RULE_CANDIDATE_TIMEOUT))
            return self->next_heartbeat_us;
        return time_min(self->next_heartbeat_us,
                        self->candidate_since_us + config->timers.lease_us);
    case ROLE_COUNT:
        break;
    }

    UNREACHABLE();
}

int64_t elect_deadline_us(const struct elect *self, const struct cluster_config *config) {
    int64_t deadline_us = elect_role_deadline_us(self, config);
    for (int i = 0; i < self->pending_hop_count; i++) {
        deadline_us = time_min(self->pending_hops[i].deadline_us, deadline_us);
    }
    return deadline_us;
}

void elect_check_invariants(const struct elect *self, const struct cluster_config *config) {
    ENSURE(self->id < config->node_count && self->pending_hop_count <= PENDING_HOPS_MAX);

    const bool leading = self->role != ROLE_FOLLOWER;
    ENSURE(leading == (self->next_heartbeat_us != TIME_DISTANT_PAST));
    ENSURE(leading == (self->candidate_since_us != TIME_DISTANT_PAST));
    ENSURE((self->role == ROLE_LEADER) == (self->lease_until_us != TIME_DISTANT_PAST));
    ENSURE(!leading || self->hard_state.voted_for == self->id);
    ENSURE(set_is_empty(self->collected_votes) || set_has(self->collected_votes, self->id));
    ENSURE(!leading || !self->is_following);
    ENSURE(!self->resigned || (!leading && !self->is_following));
    if (self->role == ROLE_LEADER)
        ENSURE(self->lease_term <= self->hard_state.term);

    /* --set unsafe may make votes shorter than leases. */
    ENSURE(self->lease_until_us <= self->vote_until_us || config->broken_rules.bits != 0 ||
           !timers_satisfy(&config->timers, INEQUALITY_VOTE_COVERS_LEASE));
}

void elect_set_ring(struct cluster_config *config, const uint8_t *order, uint8_t nodes) {
    REQUIRE(nodes >= 1 && nodes <= NODES_MAX);

    struct node_set seen = SET_EMPTY;
    config->node_count = nodes;
    for (uint8_t i = 0; i < nodes; i++) {
        REQUIRE(order[i] < nodes && !set_has(seen, order[i]));
        seen = set_with(seen, order[i]);
        config->next[order[i]] = order[(i + 1) % nodes];
    }
}
