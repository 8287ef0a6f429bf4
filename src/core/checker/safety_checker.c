/* Judges the safety of the built-in election, from its events alone.
 *
 * The properties are:
 *
 *   S1 (election safety)      at most one node leads a term
 *   S2 (single leader)        no two leases run at once
 *   S3 (vote and term)        one vote in a term; terms never fall; granted terms rise
 *   S4 (certificate)          a lease rests on the votes of a quorum, given in its term
 *   S5 (lease within votes)   while a lease runs, a quorum's votes for its holder run
 *   S6 (known leader)         a node follows only a leader that has sent a heartbeat
 *   S8 (fencing)              a write shows its lease's term; accepted terms never fall
 *
 * The functions add violations to `out`, whose t_us is the time of the current event.  With
 * QUORUM_NONE a leader needs no votes, so the checks that rest on a quorum are left out.
 */
#include "core/checker/safety_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/checker/term_set.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"

void safety_checker_init(struct safety_checker *self, const struct trace_header *header) {
    *self = (struct safety_checker){
        .nodes = header->elect.nodes,
        .policy = header->elect.policy,
        .members = set_all(header->elect.nodes),
        .version = 1,
        .granted_node = NODE_NONE,
        .fence_node = NODE_NONE,
    };

    for (int i = 0; i < NODES_MAX; i++) {
        self->node[i].vote = NODE_NONE;
        self->node[i].last_voted_for = NODE_NONE;
        self->node[i].vote_until_us = TIME_PAST;
        self->node[i].lease_us = TIME_PAST;
    }
}

struct node_set safety_checker_record_leader(struct safety_checker *self, uint8_t node,
                                             uint32_t term) {
    struct node_set competitors = SET_EMPTY;
    if (term_set_has(&self->node[node].led_terms, term))
        return competitors;

    for (uint8_t i = 0; i < self->nodes; i++) {
        if (term_set_has(&self->node[i].led_terms, term))
            competitors = set_with(competitors, i);
    }

    term_set_add(&self->node[node].led_terms, term);
    return competitors;
}

/* Judges S3 (vote and term) for a start, vote or change of role: the node's term must not fall,
 * and it must not vote for two nodes in one term.  The node is now in the event's term, where it
 * has voted for `voted` (NODE_NONE: for nobody, as far as it remembers). */
static void check_vote(struct safety_checker *self, const struct event *event, uint8_t voted,
                       struct violations *out) {
    struct safety_checker_node *node = &self->node[event->node];
    const uint32_t term = event->term;
    if (term < node->term) {
        violations_add(out, PROPERTY_VOTE_AND_TERM, "%s fell from term %u to %u",
                       node_name(event->node), node->term, term);
    }

    if (event->kind == EVENT_ROLE && event->role == ROLE_FOLLOWER)
        return; /* not a vote */

    /* Nothing new: it repeats its vote, or has restarted in this term without one.  The vote on
     * record stays, so that a second one is found. */
    if (term == node->term && (voted == node->vote || voted == NODE_NONE))
        return;

    /* Look for an earlier vote in this term, also one that the node has forgotten in a restart. */
    uint8_t earlier = term == node->term ? node->vote : NODE_NONE;
    for (uint8_t i = 0; i < self->nodes && earlier == NODE_NONE; i++) {
        if (i != voted && term_set_has(&node->vote_terms[i], term))
            earlier = i;
    }

    if (voted != NODE_NONE && earlier != NODE_NONE) {
        violations_add(out, PROPERTY_VOTE_AND_TERM,
                       "%s votes for %s in term %u, in which it had voted for %s",
                       node_name(event->node), node_name(voted), term, node_name(earlier));
    }

    node->term = term;
    node->vote = voted;
}

/* Judges the term of a lease.  By S3 (vote and term) a new lease must have a higher term than
 * any that another node was granted; a renewal need not.  By S1 (election safety) no other node
 * may have led the term. */
static void check_grant(struct safety_checker *self, const struct event *event,
                        struct violations *out) {
    const struct safety_checker_node *node = &self->node[event->node];
    const bool renewed = node->lease_us > event->t_us && node->lease_term == event->term;
    if (event->term > self->granted_term) {
        self->granted_node = event->node;
        self->granted_term = event->term;
    } else if (!renewed && self->policy != QUORUM_NONE && self->granted_node != NODE_NONE &&
               self->granted_node != event->node) {
        violations_add(
            out, PROPERTY_VOTE_AND_TERM, "%s was granted term %u after %s was granted term %u",
            node_name(event->node), event->term, node_name(self->granted_node), self->granted_term);
    }

    const struct node_set competitors =
        safety_checker_record_leader(self, event->node, event->term);
    /* Bit i of a set is node i, so the loop ends after the last rival. */
    for (uint8_t i = 0; competitors.bits >> i != 0; i++) {
        if (!set_has(competitors, i))
            continue;
        violations_add(out, PROPERTY_ELECTION_SAFETY, "%s was granted term %u, which %s had led",
                       node_name(event->node), event->term, node_name(i));
    }
}

/* Judges S4 (certificate) for a lease: each vote that it counts was really given in its term,
 * they were counted by the current membership, and they make a quorum. */
static void check_certificate(const struct safety_checker *self, const struct event *event,
                              struct violations *out) {
    const char *holder = node_name(event->node);
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (!set_has(event->votes, i))
            continue;
        if (term_set_has(&self->node[i].vote_terms[event->node], event->term))
            continue;

        violations_add(out, PROPERTY_QUORUM_CERTIFICATE,
                       "%s's lease of term %u counts a vote that %s never gave for it", holder,
                       event->term, node_name(i));
    }

    if (self->policy == QUORUM_ACTIVE && event->membership_version != self->version) {
        violations_add(
            out, PROPERTY_QUORUM_CERTIFICATE,
            "%s's lease was counted by membership version %u, but the membership is at version %u",
            holder, event->membership_version, self->version);
    }

    if (quorum_reached(self->policy, self->nodes, self->members, event->votes))
        return;

    const uint8_t votes = set_count(event->votes);
    violations_add(out, PROPERTY_QUORUM_CERTIFICATE,
                   "%s's lease of term %u rests on %u vote%s (%s); a quorum takes %u", holder,
                   event->term, votes, plural(votes), short_set(event->votes).data,
                   quorum_size(self->policy, self->nodes, self->members));
}

/* Judges S5 (lease within votes): for each running lease, a quorum's votes for its holder
 * must last at least as long.  A lease is reported once.  The check waits while times are being
 * restated. */
static void check_lease_within_votes(struct safety_checker *self, struct violations *out) {
    if (self->policy == QUORUM_NONE || !set_is_empty(self->rescaling))
        return;

    for (uint8_t holder = 0; holder < self->nodes; holder++) {
        struct safety_checker_node *leader = &self->node[holder];
        struct node_set covering = SET_EMPTY;
        if (leader->lease_us <= out->t_us || leader->is_uncovered_reported)
            continue;

        for (uint8_t i = 0; i < self->nodes; i++) {
            if (self->node[i].last_voted_for == holder &&
                self->node[i].vote_until_us >= leader->lease_us)
                covering = set_with(covering, i);
        }

        if (quorum_reached(self->policy, self->nodes, leader->members, covering))
            continue;

        leader->is_uncovered_reported = true;
        violations_add(out, PROPERTY_LEASE_WITHIN_VOTES,
                       "%s's lease runs for another %s, but only the votes of %s last as long",
                       node_name(holder), short_time(leader->lease_us - out->t_us).data,
                       short_set(covering).data);
    }
}

/* Records that the node holds no lease, and forgets what has been reported about its last one. */
static void end_lease(struct safety_checker *self, uint8_t node) {
    self->node[node].lease_us = TIME_PAST;
    self->node[node].is_uncovered_reported = false;
    self->node[node].reported_overlaps = SET_EMPTY;
    for (uint8_t i = 0; i < self->nodes; i++) {
        self->node[i].reported_overlaps = set_without(self->node[i].reported_overlaps, node);
    }
}

/* Records a lease that was granted or renewed, and judges its term, its votes, other leases that
 * still run, and the votes behind it.  A lease that is only restated has no new term or
 * votes. */
static void check_lease(struct safety_checker *self, const struct event *event,
                        struct violations *out) {
    struct safety_checker_node *holder = &self->node[event->node];
    if (!set_has(self->rescaling, event->node)) {
        check_grant(self, event, out);
        if (self->policy != QUORUM_NONE)
            check_certificate(self, event, out);
        holder->members = self->members;
    }

    self->rescaling = set_without(self->rescaling, event->node); /* its vote came before */

    /* If its last lease has run out, this is a new one, whose violations are reported anew. */
    if (holder->lease_us <= event->t_us)
        end_lease(self, event->node);
    holder->lease_us = event->lease_until_us;
    holder->lease_term = event->term;

    /* S2 (single leader): no other lease runs. */
    for (uint8_t i = 0; i < self->nodes && holder->lease_us > event->t_us; i++) {
        struct safety_checker_node *other = &self->node[i];
        if (other == holder || other->lease_us <= event->t_us ||
            set_has(holder->reported_overlaps, i))
            continue;

        holder->reported_overlaps = set_with(holder->reported_overlaps, i);
        other->reported_overlaps = set_with(other->reported_overlaps, event->node);
        violations_add(out, PROPERTY_SINGLE_LEADER,
                       "%s holds a lease of term %u while %s's lease runs for another %s",
                       node_name(event->node), event->term, node_name(i),
                       short_time(other->lease_us - event->t_us).data);
    }

    check_lease_within_votes(self, out);
}

/* Judges S6 (known leader) for a heartbeat that is sent: it must keep its origin and term all the
 * way round.  Otherwise the nodes that vote for it would acknowledge something that was never
 * sent.  At its origin the term is recorded, unless the network has made this copy. */
static void check_heartbeat(struct safety_checker *self, const struct event *event,
                            struct violations *out) {
    struct term_set *announced = &self->node[event->origin].heartbeat_terms;
    if (event->from == event->origin) {
        if (event->copy_of == 0)
            term_set_add(announced, event->term);
    } else if (!term_set_may_have(announced, event->term)) {
        violations_add(out, PROPERTY_KNOWN_LEADER,
                       "%s passes on a heartbeat of %s in term %u, which it never sent",
                       node_name(event->from), node_name(event->origin), event->term);
    }
}

/* Judges S6 (known leader): a node follows only a leader that has sent a heartbeat in that term. */
static void check_follow(const struct safety_checker *self, const struct event *event,
                         struct violations *out) {
    /* A leader that is no node (NODE_NONE) has announced nothing. */
    if (event->leader < NODES_MAX &&
        term_set_has(&self->node[event->leader].heartbeat_terms, event->term))
        return;
    violations_add(out, PROPERTY_KNOWN_LEADER,
                   "%s acknowledges %s in term %u, in which it sent no heartbeat",
                   node_name(event->node), node_name(event->leader), event->term);
}

/* Judges S8 (fencing) for a write that a leader sends: it needs a running lease, and its fencing
 * token is the term of that lease, whatever term the node is in by now. */
static void check_leader_write(struct safety_checker_node *node, const struct event *event,
                               struct violations *out) {
    term_set_add(&node->write_terms, event->term);
    if (node->lease_us <= event->t_us) {
        violations_add(out, PROPERTY_FENCING, "%s writes with fencing token %u without a lease",
                       node_name(event->node), event->term);
    } else if (node->lease_term != event->term) {
        violations_add(out, PROPERTY_FENCING,
                       "%s writes with fencing token %u, but its lease is of term %u",
                       node_name(event->node), event->term, node->lease_term);
    }
}

/* Judges S8 (fencing) for the resource's answer to a write.  The write must show a fencing token
 * that its node has used.  Accepted tokens never fall, and no two nodes share one. */
static void check_write(struct safety_checker *self, const struct event *event,
                        struct violations *out) {
    if (!term_set_may_have(&self->node[event->node].write_terms, event->term)) {
        violations_add(out, PROPERTY_FENCING,
                       "%s's write shows fencing token %u, with which it never wrote",
                       node_name(event->node), event->term);
    }

    if (!event->accepted)
        return;

    const bool shared = event->term == self->fence_token && self->fence_node != event->node &&
                        self->fence_node != NODE_NONE && self->policy != QUORUM_NONE;
    if (event->term >= self->fence_token && !shared) {
        self->fence_token = event->term;
        self->fence_node = event->node;
        return;
    }

    struct text text = violations_add(
        out, PROPERTY_FENCING, "a write with fencing token %u was accepted after one with %u",
        event->term, self->fence_token);
    if (shared)
        text_addf(&text, " of %s", node_name(self->fence_node));
}

void safety_checker_event(struct safety_checker *self, const struct event *event,
                          struct violations *out) {
    const uint8_t node_id = event->node;
    out->t_us = event->t_us;

    /* A new clock rate moves votes and leases in cluster time.  Their VOTE and LEASE events
     * come one by one, so S5 (lease within votes) waits for the first other event. */
    if (!set_is_empty(self->rescaling) &&
        !((event->kind == EVENT_VOTE || event->kind == EVENT_LEASE) &&
          set_has(self->rescaling, node_id))) {
        self->rescaling = SET_EMPTY;
        check_lease_within_votes(self, out);
    }

    switch (event->kind) {
    case EVENT_START:
    case EVENT_VOTE: {
        /* A node that starts recalls its last vote, and may be bound by it again. */
        const uint8_t candidate = event->kind == EVENT_START ? event->voted_for : event->leader;
        check_vote(self, event, candidate, out);
        if (event->kind == EVENT_START)
            end_lease(self, node_id);
        else
            term_set_add(&self->node[node_id].vote_terms[candidate], event->term);

        self->node[node_id].last_voted_for = candidate;
        self->node[node_id].vote_until_us = event->vote_until_us;
        check_lease_within_votes(self, out);
        break;
    }
    case EVENT_RELEASE:
        self->node[node_id].vote_until_us =
            time_min(self->node[node_id].vote_until_us, event->t_us);
        check_lease_within_votes(self, out);
        break;
    case EVENT_ROLE:
        /* A node that stands or leads votes for itself. */
        check_vote(self, event, node_id, out);
        if (event->role == ROLE_FOLLOWER)
            end_lease(self, node_id);
        break;
    case EVENT_STOP:
        end_lease(self, node_id);
        break;
    case EVENT_LEASE:
        check_lease(self, event, out);
        break;
    case EVENT_FOLLOW:
        check_follow(self, event, out);
        break;
    case EVENT_LEADER_WRITE:
        check_leader_write(&self->node[node_id], event, out);
        break;
    case EVENT_WRITE:
        check_write(self, event, out);
        break;
    case EVENT_SEND:
        if (event->message == MESSAGE_HEARTBEAT && event->origin < NODES_MAX)
            check_heartbeat(self, event, out);
        break;
    case EVENT_MEMBERSHIP:
        self->members = event->members;
        self->version = event->membership_version;
        break;
    case EVENT_COMMAND:
        if (event->command.kind == COMMAND_DRIFT)
            self->rescaling = event->command.nodes;
        break;
    default:
        break;
    }
}
