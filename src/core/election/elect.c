/* The built-in election: one function for each rule, and elect_step(), which applies them in
 * turn.
 *
 * It is Raft's election with pre-votes and leases, but its messages travel round a ring.  The
 * node that creates a message is its origin.  Each node that agrees adds itself to message.votes
 * and sends it one hop further, until it returns to its origin, which counts the votes.
 *
 * A pre-vote asks who would be free to vote, and changes no term.  If several nodes try, the
 * better one, which has the lower number, survives (Chang and Roberts).  A heartbeat is vote
 * request and lease renewal in one: a quorum of votes on it makes its origin the leader for a
 * time L from when it was sent.  A vote also binds the voter to vote for no other node for a time
 * P, which is longer than L; after that the voter is free.  So there are never two leases at
 * once.  A release tells the voters that their leader has resigned.
 *
 * The other timers are H between heartbeats, E between pre-votes, and TH, the timeout of a hop.
 * All times are on the node's own clock.  The rules have the numbers of `ringleader list
 * rules`.
 *
 * To read the real protocol, take every broken(step, RULE_...) as false: `--break` uses it to
 * remove one safeguard and show what goes wrong.  Under the policy QUORUM_NONE, the textbook
 * ring, no votes are counted.
 */
#include "core/election/elect.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

const char *const role_names[ROLE_COUNT] = { "follower", "candidate", "leader" };

/* What every rule needs during one step: the node, its inputs, and where its effects go. */
struct step_context {
    struct elect *self;
    const struct elect_config *config;
    struct membership membership;
    int64_t now_us;
    struct effects *out;
};

/* Is this safeguard switched off by `--break`?  In the real protocol none is. */
static bool broken(const struct step_context *step, enum rule rule) {
    return rule_is_broken(step->config->broken, rule);
}

/* Has the node's last vote ended, so that it may vote for any node? */
static bool can_vote(const struct step_context *step) {
    return elect_can_vote(step->self, step->now_us);
}

static bool is_quorum(const struct step_context *step, struct node_set votes) {
    return quorum_reached(step->config->policy, step->config->nodes, step->membership.members,
                          votes);
}

/* May a node bypass the ring (rule 8)?  In the textbook ring it never does. */
static bool can_broadcast(const struct elect_config *config) {
    return config->policy != QUORUM_NONE && !rule_is_broken(config->broken, RULE_DIRECT_MESSAGES);
}

/* Has another node been granted a lease in our term, or in a later one?  Only the policy
 * `active` must ask: its membership changes, so two quorums need not have a node in common whose
 * single vote would prevent that.  If the greatest granted term is that of our own lease, we may
 * renew it. */
static bool term_is_taken(const struct step_context *step) {
    const uint32_t granted = step->membership.granted_term;
    return step->config->policy == QUORUM_ACTIVE && !broken(step, RULE_GRANTED_TERM) &&
           step->self->hard_state.term <= granted && step->self->lease_term != granted;
}

/* Returns the next term.  Terms saturate instead of wrapping, so that no message can make one
 * fall. */
static uint32_t next_term(uint32_t term) {
    return term == UINT32_MAX ? term : term + 1;
}

/* ---- effects ------------------------------------------------------------- */

/* Appends an effect to the output of the step, and returns it for the caller to fill in. */
static struct effect *emit(const struct step_context *step) {
    REQUIRE(step->out->count < EFFECTS_MAX);
    return &step->out->items[step->out->count++];
}

/* Reports that a message ends at this node without its effect, and why. */
static void emit_drop(const struct step_context *step, struct message message,
                      enum drop_reason reason) {
    /* Our own message has no hop number if it never went on the ring: then nothing is dropped. */
    if (message.from == step->self->id && message.hop == 0)
        return;
    *emit(step) = (struct effect){ .kind = EFFECT_DROP, .message = message, .drop_reason = reason };
}

/* Reports the node's role and term, after one of them has changed. */
static void emit_role(const struct step_context *step, enum reason reason) {
    const struct elect *self = step->self;
    *emit(step) = (struct effect){
        .kind = EFFECT_ROLE, .role = self->role, .term = self->hard_state.term, .reason = reason
    };
}

/* Sets the term and the vote, and has them stored before any later message of this step is sent. */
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

/* Returns when a vote that is given now ends: after P. */
static int64_t vote_expiry_us(const struct step_context *step) {
    const struct timers *timers = &step->config->timers;
    if (broken(step, RULE_LEASE_WITHIN_VOTES))
        return step->now_us + timers->lease_us / 2;
    return step->now_us + timers->vote_timeout_us;
}

/* Makes a candidate or a leader a follower, without a lease.  Term, vote and its expiry stay. */
static void become_follower(const struct step_context *step, enum reason reason) {
    struct elect *self = step->self;
    if (self->role == ROLE_FOLLOWER)
        return;

    self->role = ROLE_FOLLOWER;
    self->lease_until_us = TIME_PAST;
    self->lease_term = 0;
    self->candidate_since_us = TIME_PAST;
    self->next_heartbeat_us = TIME_PAST;
    self->collected_votes = SET_EMPTY;
    emit_role(step, reason);
}

/* ---- rule 7: hops ---------------------------------------------------------- */

/* Returns the node after `after` on the ring that is to get a message of `origin`.  Absent
 * nodes, which are known to be dead, are skipped.  The result is this node itself if its own
 * message has completed the round, and NODE_NONE if no node is left: a message never goes beyond
 * its origin. */
static uint8_t next_target(const struct step_context *step, uint8_t after, uint8_t origin) {
    const uint8_t id = step->self->id;
    /* Without skipping, only the direct neighbour is ever tried. */
    if (broken(step, RULE_HOP_SKIP))
        return after == id ? step->config->next[id] : NODE_NONE;
    if (after == origin && after != id)
        return NODE_NONE; /* the origin itself did not answer */

    uint8_t target = step->config->next[after];
    while (target != id && target != origin && set_has(step->membership.absent, target)) {
        target = step->config->next[target];
    }

    if (target != id && set_has(step->membership.absent, target))
        return NODE_NONE; /* a dead origin */
    return target;
}

int64_t elect_hop_timeout_us(const struct elect *self, const struct timers *timers) {
    int64_t wait_us = timers->hop_timeout_us;
    for (int i = 0; i < self->backoff; i++)
        wait_us *= 2;
    return wait_us;
}

/* Stops waiting for the hop at index `index`, and zeroes the entry that becomes free. */
static void remove_pending_hop(struct elect *self, int index) {
    for (int i = index; i + 1 < self->pending_hop_count; i++)
        self->pending_hops[i] = self->pending_hops[i + 1];
    self->pending_hop_count--;
    self->pending_hops[self->pending_hop_count] = (struct pending_hop){ 0 };
}

/* Sends a message to the node `to` under a new hop number, and waits for the acknowledgement
 * until the timeout of a hop. */
static void send_hop(const struct step_context *step, struct message message, uint8_t to) {
    struct elect *self = step->self;
    message.from = self->id;
    message.hop = ++self->last_hop;
    message.hop_sent_us = step->now_us;

    /* forward() keeps at most one hop for each kind and origin, and PENDING_HOPS_MAX allows for
     * that. */
    REQUIRE(self->pending_hop_count < PENDING_HOPS_MAX);
    self->pending_hops[self->pending_hop_count++] =
        (struct pending_hop){ .message = message,
                              .to = to,
                              .deadline_us = step->now_us +
                                             elect_hop_timeout_us(self, &step->config->timers) };
    *emit(step) = (struct effect){ .kind = EFFECT_SEND, .to = to, .message = message };
}

/* Rule 7: sends a message to the next node after `after` on the ring, or drops it if none is
 * left.  Returns true if nothing was sent because the message is our own and has completed its
 * round; the caller must then handle its return. */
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

/* Does the message `new` make the unacknowledged message `old` obsolete?  It does if both have
 * one origin and one kind.  A release also replaces the heartbeats that it ends, or the next
 * node could learn of a resignation and vote for that leader afterwards. */
static bool supersedes(const struct message *new, const struct message *old) {
    if (new->origin != old->origin)
        return false;

    const bool is_resignation = new->kind == MESSAGE_RESIGNATION && old->kind == MESSAGE_HEARTBEAT;
    return new->kind == old->kind || (is_resignation && old->term <= new->term);
}

/* Sends a message on along the ring, and gives up the unacknowledged ones that it makes
 * obsolete.  Returns true if it is our own and is back at once, because all other nodes are
 * absent. */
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

        /* A silent node sends no timely answer to end the backoff.  If each message is replaced
         * before its wait ends, that node is never skipped, and only rule 8 could get past it. */
        if (self->backoff > 0 && !can_broadcast(step->config))
            self->backoff--;
    }

    return send_to_next(step, message, self->id);
}

void elect_handle_ack(struct elect *self, const struct timers *timers, const struct message *ack,
                      int64_t now_us) {
    /* An acknowledgement echoes the hop_sent_us of its hop, so both times are on our clock. */
    const int64_t rtt_us = now_us - ack->hop_sent_us;
    const int64_t wait_us = elect_hop_timeout_us(self, timers);

    /* If the answer took longer than we wait, the links are slower than the timers assume.
     * Double the wait, up to about H, or every node would send every message twice. */
    if (rtt_us <= timers->hop_timeout_us)
        self->backoff = 0;
    else if (rtt_us > wait_us && wait_us < timers->heartbeat_us)
        self->backoff++;

    for (int i = 0; i < self->pending_hop_count; i++) {
        if (self->pending_hops[i].message.hop != ack->hop)
            continue;
        remove_pending_hop(self, i);
        return;
    }
}

/* ---- rule 8: directly --------------------------------------------------------- */

/* Rule 8: our last message did not get round the ring, so send this one to all nodes at once,
 * without acknowledgements.  A pre-vote does not go to better nodes, which would refuse it. */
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

/* Sends another node's message on along the ring, or back to its origin if it came directly. */
static void relay(const struct step_context *step, struct message message) {
    if (!message.direct) {
        (void)forward(step, message); /* true only of our own messages */
        return;
    }

    message.from = step->self->id;
    *emit(step) = (struct effect){ .kind = EFFECT_SEND, .to = message.origin, .message = message };
}

/* Adds a direct answer to those that have come before, and puts all their votes into *message.
 * It does nothing for a message from the ring, or if we no longer collect answers. */
static void collect_votes(const struct step_context *step, struct message *message) {
    struct elect *self = step->self;
    if (!message->direct || set_is_empty(self->collected_votes))
        return;

    self->collected_votes = set_union(self->collected_votes, message->votes);
    message->votes = self->collected_votes;
}

/* Has every node that is not known to be dead agreed to our last message? */
static bool all_have_voted(const struct step_context *step) {
    const struct node_set all = set_minus(set_all(step->config->nodes), step->membership.absent);
    return set_is_empty(set_minus(all, step->self->collected_votes));
}

/* ---- rules 2 and 4: our own message is back ----------------------------------- */

/* Is there a term left in which the node can vote for itself?  Terms saturate, so there is none
 * once it has voted for another node in the last one. */
static bool may_vote_for_itself(const struct elect *self) {
    return self->hard_state.term < UINT32_MAX || self->hard_state.voted_for == self->id;
}

/* Rule 2: our own pre-vote is back, or a direct answer to it.  If a quorum is free to vote for
 * us, and we are still a free follower that has not given way to a better node, become a
 * candidate in the next term. */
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
    } else if (!broken(step, RULE_PRE_VOTE_QUORUM) && !is_quorum(step, message.votes)) {
        /* A direct answer is not lost: it counts together with those that follow. */
        if (!message.direct)
            emit_drop(step, message, DROP_NO_QUORUM);
    } else {
        /* The ring works, so the first heartbeat need not be sent directly. */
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

/* Makes the node the leader until the time lease_us, or renews its lease.  `votes` is the
 * quorum. */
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

/* Rule 4: our own heartbeat is back, or a direct answer to it.  With the votes of a quorum in
 * our term it grants or renews the lease.  The lease counts from the sending, for no voter's
 * vote began before that.  If message.need asks for a higher term, move to that term. */
static void on_own_heartbeat(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const int64_t lease_start_us =
        broken(step, RULE_LEASE_FROM_SEND) ? step->now_us : message.sent_us;
    const int64_t lease_us = lease_start_us + step->config->timers.lease_us;
    enum reason reason = REASON_TERM_NEEDED;
    if (self->role == ROLE_FOLLOWER) {
        emit_drop(step, message, DROP_NOT_LEADING);
        return;
    }

    /* Is it our latest heartbeat?  That one was sent H before the next is due. */
    const bool in_my_term = message.term == self->hard_state.term || broken(step, RULE_REPLY_TERM);
    const bool is_latest = in_my_term && message.sent_us + step->config->timers.heartbeat_us ==
                                             self->next_heartbeat_us;

    /* A term in which another node has led is of no use: we need the one after it. */
    if (in_my_term && term_is_taken(step) && message.needed_term <= step->membership.granted_term) {
        message.needed_term = next_term(step->membership.granted_term);
        reason = REASON_TERM_TAKEN;
    }

    /* Count the votes.  Unless `collected_votes` is emptied, rule 5 sends the next heartbeat
     * directly. */
    if (is_latest)
        collect_votes(step, &message);
    const bool has_quorum = is_quorum(step, message.votes) || broken(step, RULE_REPLY_QUORUM);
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
        /* A direct answer is not lost: it counts together with those that follow. */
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

    /* Whether or not we lead now, take the term that a voter needs, and vote for ourselves in
     * it. */
    if (message.needed_term > self->hard_state.term) {
        persist(step, message.needed_term, self->id);
        emit_role(step, reason);
        /* The heartbeats in flight are useless now, and free nodes may soon start a pre-vote. */
        if (!broken(step, RULE_TERM_AT_ONCE))
            self->next_heartbeat_us = step->now_us;
    }
}

/* Handles a message that has returned to us, its origin.  A release needs nothing more. */
static void on_own_message(const struct step_context *step, struct message message) {
    if (message.kind == MESSAGE_PRE_VOTE)
        on_own_pre_vote(step, message);
    if (message.kind == MESSAGE_HEARTBEAT)
        on_own_heartbeat(step, message);
}

/* ---- rules 2 and 3: messages of others ---------------------------------------- */

/* Will the node's next pre-vote be sent directly?  It will if a pre-vote has brought no leader
 * since the node last voted, for then the ring may be broken. */
static bool is_retry(const struct elect *self, const struct elect_config *config) {
    return self->last_pre_vote_us != TIME_PAST && can_broadcast(config);
}

/* Returns how much longer than the best node this one waits before a pre-vote, so that the best
 * one wins when all start together.  A direct pre-vote is decided within TH; then the next node
 * may try. */
static int64_t slot_us(const struct elect *self, const struct elect_config *config) {
    const struct timers *timers = &config->timers;
    return self->id * (is_retry(self, config) ? timers->hop_timeout_us : timers->stagger_us);
}

/* A better node's pre-vote has arrived: withdraw our own, and put off the next one so that the
 * better node can win.  We wait for E, as if we had just started a pre-vote ourselves. */
static void yield_to_candidate(const struct step_context *step, struct message message) {
    struct elect *self = step->self;

    /* In the textbook ring every node tries. */
    if (step->config->policy == QUORUM_NONE || broken(step, RULE_GIVE_WAY))
        return;

    int64_t pre_vote_us = step->now_us;
    /* A direct pre-vote after a failed one gets only TH, or a better node that keeps failing
     * would hold us back for ever.  This cancels what elect_pre_vote_deadline() adds. */
    if (message.direct && self->last_pre_vote_us != TIME_PAST) {
        pre_vote_us += step->config->timers.hop_timeout_us -
                       step->config->timers.pre_vote_interval_us - slot_us(self, step->config);
    }

    self->collected_votes = SET_EMPTY;
    if (pre_vote_us > self->last_pre_vote_us)
        self->last_pre_vote_us = pre_vote_us;
}

int64_t elect_pre_vote_grace_us(const struct elect_config *config, uint8_t id, enum role role,
                                uint8_t origin, bool direct) {
    if (role != ROLE_FOLLOWER || origin >= id || direct)
        return 0;

    /* Without a quorum no votes are counted, so the pre-vote is the only safeguard. */
    if (config->policy == QUORUM_NONE)
        return 0;

    /* The votes for a dead leader expire in the order in which its last heartbeat went round, and
     * the first pre-vote follows right behind.  If it travels any faster than that heartbeat did,
     * it meets votes that are about to expire.  They need not stop it, since the request for votes
     * comes a round later.  Safety is not affected: rule 3 has no grace period. */
    return (config->nodes - 1) * config->timers.hop_us;
}

/* Rule 2: another node's pre-vote arrives.  Support it and pass it on if we are free, or about to
 * be, and its origin is better than we are, or if we have just resigned.  Otherwise it ends here,
 * so that of several pre-votes only the best gets round the ring. */
static void on_pre_vote(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const bool has_priority = message.origin < self->id || self->resigned;
    const int64_t grace_us =
        elect_pre_vote_grace_us(step->config, self->id, self->role, message.origin, message.direct);
    const bool can_vote_in_time = elect_can_vote(self, step->now_us + grace_us);

    if (!can_vote_in_time && !broken(step, RULE_LEADER_STICKINESS)) {
        emit_drop(step, message, DROP_VOTE_STILL_VALID);
    } else if (!has_priority && !broken(step, RULE_EXTINCTION)) {
        emit_drop(step, message, DROP_LOWER_PRIORITY);
    } else {
        if (has_priority)
            yield_to_candidate(step, message);
        message.votes = set_with(message.votes, self->id);
        /* The trace tells whether the origin is better, or goes first only because we resigned. */
        message.reason = message.origin > self->id && self->resigned ? REASON_YIELDS_AFTER_RESIGNING
                                                                     : REASON_HIGHER_PRIORITY;
        if (can_vote_in_time && !can_vote(step))
            message.reason = REASON_VOTE_EXPIRING;
        relay(step, message);
    }
}

/* Rule 3: decides whether to vote for the origin of a heartbeat.  A node votes again for the
 * node that it last voted for, unless the term is lower; for any other only if it is free and
 * the term is higher.  Returns the reason, of which REASON_VOTE_STILL_VALID and REASON_LOW_TERM
 * mean no. */
static enum reason decide_vote(const struct step_context *step, struct message message) {
    const struct hard_state current = step->self->hard_state;
    const bool is_same_candidate = message.origin == current.voted_for;

    if (is_same_candidate && message.term >= current.term)
        return REASON_VOTE_RENEWED;
    if (can_vote(step) && message.term > current.term)
        return REASON_NEW_VOTE;
    /* The real protocol refuses from here on; only a broken rule can still give the vote. */
    if (broken(step, RULE_TERM_ORDER) && (is_same_candidate || can_vote(step)))
        return REASON_ANY_TERM;
    if (!can_vote(step))
        return REASON_VOTE_STILL_VALID;

    const bool is_second = broken(step, RULE_VOTE_ONCE) && message.term == current.term;
    return is_second ? REASON_SECOND_VOTE : REASON_LOW_TERM;
}

/* Votes for the origin of a heartbeat in its term: stores the vote, is bound by it for P, and
 * follows that node.  Whatever this node was trying to become itself is over. */
static void vote_for(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const struct hard_state vote = { .term = message.term, .voted_for = message.origin };
    /* Every vote is reported, but EFFECT_FOLLOW only if it is more than a renewal. */
    const bool follows_already = self->is_following && !can_vote(step) &&
                                 self->hard_state.term == vote.term &&
                                 self->hard_state.voted_for == vote.voted_for;

    if (self->hard_state.term != vote.term || self->hard_state.voted_for != vote.voted_for) {
        persist(step, vote.term, vote.voted_for);
    }

    if (!broken(step, RULE_VOTE_TIMEOUT))
        self->vote_until_us = vote_expiry_us(step);
    become_follower(step, REASON_VOTED_FOR_ANOTHER);

    self->is_following = true;
    self->resigned = false;
    self->last_pre_vote_us = TIME_PAST;
    self->collected_votes = SET_EMPTY;

    emit_vote(step, EFFECT_VOTE, message.reason);
    if (!follows_already)
        emit_vote(step, EFFECT_FOLLOW, message.reason);
}

/* Rule 3: another node's heartbeat arrives.  Add our vote if we may, and pass it on along the
 * ring even if not, for the others may still make a quorum. */
static void on_heartbeat(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    /* Without quorums there can be two leaders; the worse one yields. */
    if (step->config->policy == QUORUM_NONE && message.origin < self->id) {
        become_follower(step, REASON_BETTER_LEADER);
    }

    message.reason = decide_vote(step, message);
    if (!reason_rejects_vote(message.reason)) {
        vote_for(step, message);
        message.votes = set_with(message.votes, self->id);
    } else if ((can_vote(step) || broken(step, RULE_HIGHER_TERM_WHEN_FREE)) &&
               !broken(step, RULE_HIGHER_TERM)) {
        /* Only our term is in the way: tell the origin which term would get our vote. */
        const uint32_t needed_term = next_term(self->hard_state.term);
        if (message.needed_term < needed_term)
            message.needed_term = needed_term;
    } else if (message.direct) {
        return; /* nothing to answer */
    }

    relay(step, message);
}

/* ---- giving up, and rule 9: handing over --------------------------------------- */

/* Stops leading, or asking for votes.  The node's vote for itself protected its own lease,
 * which no heartbeat in flight can grant any more.  So it may vote for others at once, but it
 * starts a pre-vote no sooner than that vote would have ended. */
static void step_down(const struct step_context *step, enum reason reason) {
    struct elect *self = step->self;
    become_follower(step, reason);
    if (broken(step, RULE_RELEASE))
        return;
    if (!can_vote(step))
        /* elect_pre_vote_deadline() adds E to this, which gives the end of the vote. */
        self->last_pre_vote_us = self->vote_until_us - step->config->timers.pre_vote_interval_us;

    self->vote_until_us = step->now_us;
}

/* Rule 9: a leader that is asked to resign steps down, and sends a release round the ring so
 * that its voters need not wait for their votes to end. */
static void on_resign(const struct step_context *step) {
    struct elect *self = step->self;
    if (self->role != ROLE_LEADER)
        return;

    const struct message message = { .kind = MESSAGE_RESIGNATION,
                                     .reason = REASON_RESIGNED,
                                     .origin = self->id,
                                     .term = self->hard_state.term };

    step_down(step, REASON_RESIGNED);
    self->resigned = !broken(step, RULE_RESIGNED_GOES_LAST);
    (void)forward(step, message); /* true only if there is no other node */
}

/* Rule 9: another node's resignation arrives.  It ends our vote for that node if we gave it in the
 * release's term or before, because that node's next term is higher (unless terms have
 * saturated).  A vote for a later term stays in force, however late the resignation arrives. */
static void on_resignation(const struct step_context *step, struct message message) {
    struct elect *self = step->self;
    const bool is_covered = self->hard_state.term <= message.term && message.term < UINT32_MAX;
    message.reason = REASON_NO_VOTE_TO_RELEASE;
    if (!can_vote(step) && self->hard_state.voted_for == message.origin &&
        (is_covered || broken(step, RULE_RELEASE_TERM))) {
        message.reason = REASON_RELEASED;
        /* Dated back by one slot, so that the second best node starts its pre-vote at once. */
        self->vote_until_us = step->now_us - step->config->timers.stagger_us;
        emit_vote(step, EFFECT_RELEASE, REASON_RELEASED);
    }

    relay(step, message);
}

/* ---- inputs ----------------------------------------------------------------- */

/* Handles a message from another node: acknowledges the hop, and applies the rule for its kind. */
static void on_message(const struct step_context *step, struct message message) {
    const uint8_t id = step->self->id;
    const uint8_t nodes = step->config->nodes;

    /* Every input is legal, so a malformed message is ignored. */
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

    /* Acknowledge the hop even if the message is then refused: silence would mean we are dead. */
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

/* Rule 7, the timeout: if a hop was not acknowledged in time, skip the silent node and try the
 * one after it.  One step handles one such hop, the first in the order of pending_hop_precedes().
 */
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

/* Rule 6: a leader steps down when its lease ends, and a candidate when it has won none within
 * L. */
static void rule_6_step_down(const struct step_context *step) {
    const struct elect *self = step->self;
    if (self->role == ROLE_LEADER && step->now_us >= self->lease_until_us) {
        step_down(step, REASON_LEASE_EXPIRED);
    } else if (self->role == ROLE_CANDIDATE && !broken(step, RULE_CANDIDATE_TIMEOUT) &&
               step->now_us >= self->candidate_since_us + step->config->timers.lease_us) {
        step_down(step, REASON_CANDIDATE_TIMEOUT);
    }
}

/* Rule 5: every H a candidate or leader votes for itself, is bound by that for P, and sends a
 * heartbeat that asks for the votes of the others. */
static void rule_5_heartbeat(const struct step_context *step) {
    struct elect *self = step->self;
    if (self->role == ROLE_FOLLOWER || step->now_us < self->next_heartbeat_us)
        return;

    self->next_heartbeat_us = step->now_us + step->config->timers.heartbeat_us;
    if (!broken(step, RULE_OWN_VOTE_TIMEOUT))
        self->vote_until_us = vote_expiry_us(step);
    emit_vote(step, EFFECT_VOTE, REASON_HEARTBEAT);

    const struct message message = { .kind = MESSAGE_HEARTBEAT,
                                     .reason = REASON_HEARTBEAT,
                                     .from = self->id,
                                     .origin = self->id,
                                     .votes = set_of(self->id),
                                     .term = self->hard_state.term,
                                     .sent_us = step->now_us };

    /* `collected_votes` is still set if our last message did not get round the ring with a quorum.
     * Then ask directly, and try the ring as well only once all nodes have answered. */
    const bool use_broadcast = can_broadcast(step->config) && !set_is_empty(self->collected_votes);
    const bool on_ring = !use_broadcast || all_have_voted(step);
    self->collected_votes = set_of(self->id);
    if (use_broadcast)
        broadcast(step, message);

    /* If nothing went on the ring, count our own vote now: it may be a quorum by itself. */
    if (!on_ring || forward(step, message))
        on_own_heartbeat(step, message);
}

int64_t elect_pre_vote_deadline(const struct elect *self, const struct elect_config *config) {
    const struct timers *timers = &config->timers;
    int64_t deadline_us = self->vote_until_us;
    if (self->last_pre_vote_us != TIME_PAST &&
        self->last_pre_vote_us + timers->pre_vote_interval_us > deadline_us) {
        deadline_us = self->last_pre_vote_us + timers->pre_vote_interval_us;
    }

    return deadline_us + slot_us(self, config);
}

/* Rule 1: a follower that has not voted for a while starts a pre-vote, round the ring or, if one
 * has failed before, directly. */
static void rule_1_pre_vote(const struct step_context *step) {
    struct elect *self = step->self;
    if (self->role != ROLE_FOLLOWER || step->now_us < elect_pre_vote_deadline(self, step->config))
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

    /* Nothing went on the ring.  If the node is a quorum by itself, it wins in this very step. */
    on_own_pre_vote(step, message);
    rule_5_heartbeat(step);
}

/* ---- the step ------------------------------------------------------------------ */

void elect_start(struct elect *self, const struct elect_config *config, uint8_t id,
                 struct hard_state hard_state, uint32_t hop_start, int64_t now_us,
                 struct effects *out) {
    REQUIRE(id < config->nodes);

    out->count = 0;
    const bool storage_lost = rule_is_broken(config->broken, RULE_STABLE_STORAGE);

    /* A node that has ever voted must keep a vote that it may have given just before the
     * crash. */
    const bool must_wait = hard_state.voted_for != NODE_NONE &&
                           !rule_is_broken(config->broken, RULE_WAIT_AFTER_REVIVE);
    *self = (struct elect){
        .id = id,
        .role = ROLE_FOLLOWER,
        .hard_state =
            storage_lost ? (struct hard_state){ .term = 0, .voted_for = NODE_NONE } : hard_state,
        .vote_until_us = must_wait ? now_us + config->timers.vote_timeout_us : now_us,
        .lease_until_us = TIME_PAST,
        .last_pre_vote_us = TIME_PAST,
        .candidate_since_us = TIME_PAST,
        .next_heartbeat_us = TIME_PAST,
        /* The caller chooses where hop numbers go on, so that an acknowledgement from before a
         * crash matches no new hop. */
        .last_hop = hop_start,
    };
    if (!storage_lost)
        return;

    /* Only with stable storage broken on purpose: the stored term and vote are erased, too. */
    const struct step_context step = {
        .self = self, .config = config, .now_us = now_us, .out = out
    };
    persist(&step, 0, NODE_NONE);
}

void elect_step(struct elect *self, const struct elect_config *config, const struct input *input,
                struct effects *out) {
    out->count = 0;
    const struct step_context step = { .self = self,
                                       .config = config,
                                       .membership = input->membership,
                                       .now_us = input->now_us,
                                       .out = out };

    /* This comes first, so that a leader that resumes after its lease cannot renew it. */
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

int64_t elect_role_deadline(const struct elect *self, const struct elect_config *config) {
    switch (self->role) {
    case ROLE_FOLLOWER:
        return elect_pre_vote_deadline(self, config);
    case ROLE_LEADER:
        return time_min(self->next_heartbeat_us, self->lease_until_us);
    case ROLE_CANDIDATE:
        if (rule_is_broken(config->broken, RULE_CANDIDATE_TIMEOUT))
            return self->next_heartbeat_us;
        return time_min(self->next_heartbeat_us,
                        self->candidate_since_us + config->timers.lease_us);
    case ROLE_COUNT:
        break;
    }

    UNREACHABLE();
}

int64_t elect_deadline(const struct elect *self, const struct elect_config *config) {
    int64_t deadline_us = elect_role_deadline(self, config);
    for (int i = 0; i < self->pending_hop_count; i++) {
        deadline_us = time_min(self->pending_hops[i].deadline_us, deadline_us);
    }
    return deadline_us;
}

void elect_check_invariants(const struct elect *self, const struct elect_config *config) {
    ENSURE(self->id < config->nodes && self->pending_hop_count <= PENDING_HOPS_MAX);

    const bool leading = self->role != ROLE_FOLLOWER;
    ENSURE(leading == (self->next_heartbeat_us != TIME_PAST));
    ENSURE(leading == (self->candidate_since_us != TIME_PAST));
    ENSURE((self->role == ROLE_LEADER) == (self->lease_until_us != TIME_PAST));
    ENSURE(!leading || self->hard_state.voted_for == self->id);
    ENSURE(set_is_empty(self->collected_votes) || set_has(self->collected_votes, self->id));
    ENSURE(!leading || !self->is_following);
    ENSURE(!self->resigned || (!leading && !self->is_following));
    if (self->role == ROLE_LEADER)
        ENSURE(self->lease_term <= self->hard_state.term);

    /* --set unsafe may make votes shorter than leases. */
    ENSURE(self->lease_until_us <= self->vote_until_us || config->broken.bits != 0 ||
           !timers_satisfy(&config->timers, INEQUALITY_VOTE_COVERS_LEASE));
}

void elect_set_ring(struct elect_config *config, const uint8_t *order, uint8_t nodes) {
    REQUIRE(nodes >= NODES_MIN && nodes <= NODES_MAX);

    struct node_set seen = SET_EMPTY;
    config->nodes = nodes;
    for (uint8_t i = 0; i < nodes; i++) {
        REQUIRE(order[i] < nodes && !set_has(seen, order[i]));
        seen = set_with(seen, order[i]);
        config->next[order[i]] = order[(i + 1) % nodes];
    }
}
