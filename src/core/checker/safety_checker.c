/* Checks the safety of the built-in election, using only its events.  The properties are:
 *
 *  election safety      at most one leader per term
 *  single leader        leases never overlap
 *  vote and term        one vote per term; terms never decrease; granted terms increase
 *  quorum certificate   a lease is backed by a quorum of votes from its term
 *  lease within votes   a quorum's votes last at least as long as the lease
 *  known leader         a node follows only a leader that has sent a heartbeat
 *  fencing              a write carries its lease's term; accepted terms never decrease
 *
 * The functions add violations to `out`, whose t_us is the time of the current event.  Under
 * QUORUM_NONE, the checks that depend on a quorum are skipped.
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
        .node_count = header->cluster.node_count,
        .policy = header->cluster.policy,
        .members = set_all(header->cluster.node_count),
        .membership_version = 1,
        .granted_node = NODE_NONE,
        .fence_node = NODE_NONE,
    };

    for (int i = 0; i < NODES_MAX; i++) {
        self->node[i].vote = NODE_NONE;
        self->node[i].last_voted_for = NODE_NONE;
        self->node[i].vote_until_us = TIME_DISTANT_PAST;
        self->node[i].lease_until_us = TIME_DISTANT_PAST;
    }
}

struct node_set safety_checker_record_leader(struct safety_checker *self, uint8_t node,
                                             uint32_t term) {
    struct node_set competitors = SET_EMPTY;
    if (term_set_has(&self->node[node].led_terms, term))
        return competitors;

    for (uint8_t i = 0; i < self->node_count; i++) {
        if (term_set_has(&self->node[i].led_terms, term))
            competitors = set_with(competitors, i);
    }

    term_set_add(&self->node[node].led_terms, term);
    return competitors;
}

/* Checks a start, vote or role change: the term must not decrease, and the node must not vote for
 * two nodes in one term.  `voted` is its vote in the event's term, or NODE_NONE. */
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

    /* A repeated vote, or a restart without one.  Keep the recorded vote to detect a second one. */
    if (term == node->term && (voted == node->vote || voted == NODE_NONE))
        return;

    /* Look for an earlier vote in this term, including one that the node lost in a restart. */
    uint8_t earlier = term == node->term ? node->vote : NODE_NONE;
    for (uint8_t i = 0; i < self->node_count && earlier == NODE_NONE; i++) {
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

/* Checks the term of a lease.  A new lease needs a higher term than any granted to another node; a
 * renewal does not.  No other node may have led the term. */
static void check_grant(struct safety_checker *self, const struct event *event,
                        struct violations *out) {
    const struct safety_checker_node *node = &self->node[event->node];
    const bool renewed = node->lease_until_us > event->t_us && node->lease_term == event->term;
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
    for (uint8_t i = 0; competitors.bits >> i != 0; i++) {
        if (!set_has(competitors, i))
            continue;
        violations_add(out, PROPERTY_ELECTION_SAFETY, "%s was granted term %u, which %s had led",
                       node_name(event->node), event->term, node_name(i));
    }
}

/* Checks that a lease's votes were cast in its term and form a quorum of the current membership. */
static void check_certificate(const struct safety_checker *self, const struct event *event,
                              struct violations *out) {
    const char *holder = node_name(event->node);
    for (uint8_t i = 0; i < self->node_count; i++) {
        if (!set_has(event->votes, i))
            continue;
        if (term_set_has(&self->node[i].vote_terms[event->node], event->term))
            continue;

        violations_add(out, PROPERTY_QUORUM_CERTIFICATE,
                       "%s's lease of term %u counts a vote that %s never gave for it", holder,
                       event->term, node_name(i));
    }

    if (self->policy == QUORUM_ACTIVE && event->membership_version != self->membership_version) {
        violations_add(
            out, PROPERTY_QUORUM_CERTIFICATE,
            "%s's lease was counted by membership version %u, but the membership is at version %u",
            holder, event->membership_version, self->membership_version);
    }

    if (quorum_reached(self->policy, self->node_count, self->members, event->votes))
        return;

    const uint8_t votes = set_count(event->votes);
    violations_add(out, PROPERTY_QUORUM_CERTIFICATE,
                   "%s's lease of term %u rests on %u vote%s (%s); a quorum takes %u", holder,
                   event->term, votes, plural(votes), short_set(event->votes).data,
                   quorum_size(self->policy, self->node_count, self->members));
}

/* Checks that a quorum's votes last at least as long as each valid lease.  Reports each lease once.
 * Deferred while times are being rescaled. */
static void check_lease_within_votes(struct safety_checker *self, struct violations *out) {
    if (self->policy == QUORUM_NONE || !set_is_empty(self->rescaling))
        return;

    for (uint8_t holder = 0; holder < self->node_count; holder++) {
        struct safety_checker_node *leader = &self->node[holder];
        struct node_set covering = SET_EMPTY;
        if (leader->lease_until_us <= out->now_us || leader->is_uncovered_reported)
            continue;

        for (uint8_t i = 0; i < self->node_count; i++) {
            if (self->node[i].last_voted_for == holder &&
                self->node[i].vote_until_us >= leader->lease_until_us)
                covering = set_with(covering, i);
        }

        if (quorum_reached(self->policy, self->node_count, leader->members, covering))
            continue;

        leader->is_uncovered_reported = true;
        violations_add(out, PROPERTY_LEASE_WITHIN_VOTES,
                       "%s's lease runs for another %s, but only the votes of %s last as long",
                       node_name(holder), short_time(leader->lease_until_us - out->now_us).data,
                       short_set(covering).data);
    }
}

static void end_lease(struct safety_checker *self, uint8_t node) {
    self->node[node].lease_until_us = TIME_DISTANT_PAST;
    self->node[node].is_uncovered_reported = false;
    self->node[node].reported_overlaps = SET_EMPTY;
    for (uint8_t i = 0; i < self->node_count; i++) {
        self->node[i].reported_overlaps = set_without(self->node[i].reported_overlaps, node);
    }
}

/* Records and checks a granted or renewed lease.  A lease that is only rescaled has no new term or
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

    self->rescaling = set_without(self->rescaling, event->node); /* its VOTE event came first */

    /* After an expiry this is a new lease, whose violations are reported again. */
    if (holder->lease_until_us <= event->t_us)
        end_lease(self, event->node);
    holder->lease_until_us = event->lease_until_us;
    holder->lease_term = event->term;

    /* No other lease may be valid. */
    for (uint8_t i = 0; i < self->node_count && holder->lease_until_us > event->t_us; i++) {
        struct safety_checker_node *other = &self->node[i];
        if (other == holder || other->lease_until_us <= event->t_us ||
            set_has(holder->reported_overlaps, i))
            continue;

        holder->reported_overlaps = set_with(holder->reported_overlaps, i);
        other->reported_overlaps = set_with(other->reported_overlaps, event->node);
        violations_add(out, PROPERTY_SINGLE_LEADER,
                       "%s holds a lease of term %u while %s's lease runs for another %s",
                       node_name(event->node), event->term, node_name(i),
                       short_time(other->lease_until_us - event->t_us).data);
    }

    check_lease_within_votes(self, out);
}

/* Checks that a forwarded heartbeat was really sent by its origin in that term.  At the origin,
 * records the term, unless the message is a network duplicate. */
static void check_heartbeat(struct safety_checker *self, const struct event *event,
                            struct violations *out) {
    struct term_set *announced = &self->node[event->origin].heartbeat_terms;
    if (event->from == event->origin) {
        if (event->duplicate_of == 0)
            term_set_add(announced, event->term);
    } else if (!term_set_may_have(announced, event->term)) {
        violations_add(out, PROPERTY_KNOWN_LEADER,
                       "%s passes on a heartbeat of %s in term %u, which it never sent",
                       node_name(event->from), node_name(event->origin), event->term);
    }
}

static void check_follow(const struct safety_checker *self, const struct event *event,
                         struct violations *out) {
    if (event->leader < NODES_MAX &&
        term_set_has(&self->node[event->leader].heartbeat_terms, event->term))
        return;
    violations_add(out, PROPERTY_KNOWN_LEADER,
                   "%s acknowledges %s in term %u, in which it sent no heartbeat",
                   node_name(event->node), node_name(event->leader), event->term);
}

/* Checks that a leader writes only with a valid lease, and uses that lease's term as its fencing
 * token, regardless of its current term. */
static void check_leader_write(struct safety_checker_node *node, const struct event *event,
                               struct violations *out) {
    term_set_add(&node->write_terms, event->term);
    if (node->lease_until_us <= event->t_us) {
        violations_add(out, PROPERTY_FENCING, "%s writes with fencing token %u without a lease",
                       node_name(event->node), event->term);
    } else if (node->lease_term != event->term) {
        violations_add(out, PROPERTY_FENCING,
                       "%s writes with fencing token %u, but its lease is of term %u",
                       node_name(event->node), event->term, node->lease_term);
    }
}

/* Checks the resource's response to a write.  The token must be one that the node has used.
 * Accepted tokens never decrease, and no two nodes share one. */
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
        text_appendf(&text, " of %s", node_name(self->fence_node));
}

void safety_checker_handle_event(struct safety_checker *self, const struct event *event,
                                 struct violations *out) {
    const uint8_t node_id = event->node;
    out->now_us = event->t_us;

    /* A new clock rate shifts votes and leases in cluster time.  Their events arrive one by one, so
     * defer the lease within votes check until the first other event. */
    if (!set_is_empty(self->rescaling) &&
        !((event->kind == EVENT_VOTE || event->kind == EVENT_LEASE) &&
          set_has(self->rescaling, node_id))) {
        self->rescaling = SET_EMPTY;
        check_lease_within_votes(self, out);
    }

    switch (event->kind) {
    case EVENT_START:
    case EVENT_VOTE: {
        /* A starting node restores its last vote, which may bind it again. */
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
        /* A candidate or leader votes for itself. */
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
        self->membership_version = event->membership_version;
        break;
    case EVENT_COMMAND:
        if (event->command.kind == COMMAND_DRIFT)
            self->rescaling = event->command.nodes;
        break;
    default:
        break;
    }
}
