/* Queries on the cluster state.  Those that predict a node's next step mirror election/elect.c. */
#include "core/trace/state.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/leaders.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* ---- messages in flight ---- */

const struct state_message *state_find_message(const struct state *self, uint64_t id) {
    for (int i = self->in_flight_count - 1; i >= 0; i--) { /* most are recent */
        if (self->in_flight[i].id == id)
            return &self->in_flight[i];
    }
    return NULL;
}

struct state_message state_message_from_event(const struct event *event, uint64_t send_index) {
    /* Our sent_us is the start of this hop; the event's sent_us is when a heartbeat left its
     * origin. */
    struct state_message message = {
        .id = event->id,
        .send_index = send_index,
        .from = event->from,
        .to = event->to,
        .origin = event->origin,
        .message = event->message,
        .routine = event->routine,
        .direct = event->direct,
        .is_leader_heartbeat = event_is_leader_heartbeat(event),
        .votes = event->votes,
        .sent_us = event->t_us,
        .origin_sent_us = event->sent_us,
    };
    memcpy(message.type, event->message_type, sizeof message.type);
    return message;
}

/* ---- one node ---- */

const char *status_short_name(enum node_status status) {
    static const char *const names[STATUS_COUNT] = { "down",      "paused",   "leader",  "expired",
                                                     "candidate", "pre-vote", "follower" };
    return names[status];
}

const char *status_name(enum node_status status) {
    return status == STATUS_PRE_CANDIDATE ? "pre-candidate" : status_short_name(status);
}

bool state_lease_pending(const struct state *self, uint8_t node) {
    /* on_role() sets the role, and only the EVENT_LEASE after it sets the lease. */
    const struct state_node *n = &self->node[node];
    return n->live && n->role == ROLE_LEADER && n->lease_until_us == TIME_DISTANT_PAST;
}

/* Returns when the node's current pre-vote ends, or TIME_DISTANT_PAST if there is none.  A pre-vote
 * lasts for one pre-vote interval, or for 1 us if there is no node to ask. */
static int64_t pre_vote_end_us(const struct state *self, const struct state_node *n) {
    if (n->pre_vote_us == TIME_DISTANT_PAST)
        return TIME_DISTANT_PAST;
    return time_plus(n->pre_vote_us, set_is_empty(n->awaited_replies)
                                         ? 1
                                         : self->cluster.timers.pre_vote_interval_us);
}

enum node_status state_status(const struct state *self, uint8_t node, int64_t now_us) {
    REQUIRE(node < self->cluster.node_count);

    const struct state_node *n = &self->node[node];
    if (!n->live)
        return STATUS_DOWN;
    if (n->paused)
        return STATUS_PAUSED;
    if (n->role == ROLE_CANDIDATE || state_lease_pending(self, node))
        return STATUS_CANDIDATE;
    if (n->role == ROLE_LEADER)
        return now_us < n->lease_until_us ? STATUS_LEADER : STATUS_LEASE_EXPIRED;

    return now_us < pre_vote_end_us(self, n) ? STATUS_PRE_CANDIDATE : STATUS_FOLLOWER;
}

uint8_t state_accepted_leader(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    if (!n->live)
        return NODE_NONE;
    if (state_is_leader(self, node, now_us))
        return node;
    if (!self->subject->has_known_rules)
        return n->follows;

    return n->voted_for == n->follows && now_us < n->vote_until_us ? n->follows : NODE_NONE;
}

uint8_t state_named_leader(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    if (n->role != ROLE_FOLLOWER || !n->follows_elected)
        return NODE_NONE;
    return state_accepted_leader(self, node, now_us);
}

struct node_set state_supporters(const struct state *self, uint8_t leader) {
    struct node_set supporters =
        set_intersect(cuts_two_way_peers(&self->cuts, leader), state_running(self));
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        const uint32_t term = self->node[i].term;
        if (term != TERM_NONE && term > self->node[leader].term)
            supporters = set_without(supporters, i);
    }

    return supporters;
}

bool state_can_commit(const struct state *self, uint8_t leader) {
    const struct state_node *n = &self->node[leader];
    if (!self->subject->commits_by_majority)
        return true;
    if (self->minority_elects || n->term == TERM_NONE || n->lease_until_us != TIME_NEVER)
        return true;

    /* Check whether another node has had a lease in the same term. */
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (i != leader && self->node[i].has_led && self->node[i].term == n->term)
            return true;
    }

    /* Use the leader's own view of the voters, even if that is wrong. */
    return voters_is_majority(&self->voters, leader, state_supporters(self, leader));
}

bool state_drift_is_allowed(const struct state *self, uint8_t node) {
    return llabs(self->drift_ppm[node]) <= self->cluster.timers.drift_ppm;
}

bool state_will_broadcast_pre_vote(const struct state *self, uint8_t node) {
    return self->cluster.policy != QUORUM_NONE &&
           !rule_is_broken(self->cluster.broken_rules, RULE_DIRECT_MESSAGES) &&
           self->node[node].last_attempt_us != TIME_DISTANT_PAST;
}

int64_t state_next_pre_vote_us(const struct state *self, uint8_t node) {
    if (!self->subject->has_known_rules)
        return TIME_NEVER;

    const struct timers *timers = &self->cluster.timers;
    const struct state_node *n = &self->node[node];
    /* A slot is the stagger between nodes, or the hop timeout for a broadcast. */
    const int64_t slot_us =
        state_will_broadcast_pre_vote(self, node) ? timers->hop_timeout_us : timers->stagger_us;
    /* A node that has never voted may vote from time 0. */
    const int64_t free_us = n->vote_until_us == TIME_DISTANT_PAST ? 0 : n->vote_until_us;
    return time_plus(time_max(free_us, time_plus(n->last_attempt_us, timers->pre_vote_interval_us)),
                     node * slot_us);
}

struct node_set state_votes_for(const struct state *self, uint8_t node) {
    if (node >= self->cluster.node_count)
        return SET_EMPTY; /* an event in a trace may have no node */
    /* A node that has just become a candidate has no VOTE event yet. */
    struct node_set voters = self->node[node].role != ROLE_FOLLOWER ? set_of(node) : SET_EMPTY;

    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        const struct state_node *n = &self->node[i];
        if (n->voted_for == node && n->term == self->node[node].term)
            voters = set_with(voters, i);
    }

    return voters;
}

struct node_set state_collected_votes(const struct state *self,
                                      const struct state_message *message) {
    if (!message->direct || message->to != message->origin ||
        message->message == MESSAGE_ACKNOWLEDGEMENT)
        return SET_EMPTY;

    const struct state_node *origin = &self->node[message->to];
    /* A pre-vote is over once its origin is no longer a follower.  A heartbeat is current if it is
     * the origin's latest. */
    const bool current =
        message->message == MESSAGE_PRE_VOTE
            ? origin->role == ROLE_FOLLOWER
            : origin->role != ROLE_FOLLOWER && message->origin_sent_us == origin->heartbeat_sent_us;
    return current ? origin->collected_votes : SET_EMPTY;
}

/* ---- all nodes ---- */

struct node_set state_live(const struct state *self) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].live)
            set = set_with(set, i);
    }
    return set;
}

struct node_set state_down(const struct state *self) {
    return set_minus(set_all(self->cluster.node_count), state_live(self));
}

struct node_set state_running(const struct state *self) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].live && !self->node[i].paused)
            set = set_with(set, i);
    }
    return set;
}

struct node_set state_survivors(const struct state *self) {
    struct node_set set = state_running(self);
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        const struct state_node *n = &self->node[i];
        if (!n->live && (n->is_restarting || n->stop_cause == STOP_BY_PEER))
            set = set_with(set, i);
    }
    return set;
}

struct node_set state_wiped(const struct state *self) {
    struct node_set wiped = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].is_wiped)
            wiped = set_with(wiped, i);
    }
    return wiped;
}

struct node_set state_restored(const struct state *self) {
    struct node_set restored = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].is_restored)
            restored = set_with(restored, i);
    }
    return restored;
}

struct node_set state_revivable(const struct state *self) {
    return set_union(state_down(self), self->partly_down);
}

struct node_set state_resumable(const struct state *self) {
    struct node_set found = self->partly_paused;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].paused_by_command)
            found = set_with(found, i);
    }
    return found;
}

struct node_set state_claimants(const struct state *self) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].live && self->node[i].role == ROLE_LEADER)
            set = set_with(set, i);
    }
    return set;
}

struct node_set state_leaders(const struct state *self, int64_t now_us) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (state_is_leader(self, i, now_us))
            set = set_with(set, i);
    }
    return set;
}

struct node_set state_running_leaders(const struct state *self, int64_t now_us) {
    return set_intersect(state_leaders(self, now_us), state_running(self));
}

struct node_set state_expired_leaders(const struct state *self, int64_t now_us) {
    /* At TIME_DISTANT_PAST every lease is valid, except pending ones. */
    return set_minus(state_leaders(self, TIME_DISTANT_PAST), state_leaders(self, now_us));
}

struct node_set state_non_reporting(const struct state *self, int64_t now_us) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        const struct state_node *n = &self->node[i];
        if (!n->reports_no_leader || !n->live || n->paused)
            continue;
        if (n->role != ROLE_CANDIDATE && !state_is_leader(self, i, now_us))
            set = set_with(set, i);
    }

    return set;
}

static struct partition_sides sides_of(const struct state *self, struct node_set primaries) {
    return leaders_split_into_sides(&self->cuts, &self->voters.kinds, state_running(self),
                                    primaries);
}

bool state_leaders_conflict(const struct state *self, struct node_set leaders) {
    if (!self->is_multi_primary)
        return leaders_are_several(leaders);

    const struct partition_sides sides = sides_of(self, leaders);
    return leaders_are_several(leaders_one_per_side(&sides, leaders));
}

bool state_is_same_leader_group(const struct state *self, uint8_t one, uint8_t leader) {
    if (one == leader || !self->is_multi_primary || one == NODE_NONE || leader == NODE_NONE)
        return one == leader;

    const struct partition_sides sides = sides_of(self, state_claimants(self));
    return sides.first[one] != NODE_NONE && sides.first[one] == sides.first[leader];
}

/* Returns the representative primary, or NODE_NONE. */
static uint8_t first_primary(const struct state *self, int64_t now_us) {
    const struct node_set running = state_running_leaders(self, now_us);
    const struct node_set connected = set_intersect(running, state_main_component(self));
    if (!set_is_empty(connected))
        return set_first(connected);
    return set_first(set_is_empty(running) ? state_leaders(self, now_us) : running);
}

uint8_t state_leader(const struct state *self, int64_t now_us) {
    if (self->is_multi_primary)
        return first_primary(self, now_us);

    uint8_t best = NODE_NONE;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (!state_is_leader(self, i, now_us))
            continue;
        if (best == NODE_NONE || self->node[i].lease_term > self->node[best].lease_term)
            best = i;
    }

    return best;
}

struct node_set state_nodes_needing_leader(const struct state *self, struct node_set among) {
    if (!voters_are_specified(&self->voters))
        return among;

    const struct node_set voters = voters_current(&self->voters);
    struct node_set concerned = set_union(state_electable(self), state_claimants(self));
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (set_has(voters, i) && self->node[i].follows != NODE_NONE)
            concerned = set_with(concerned, i);
    }

    concerned = set_intersect(concerned, among);
    return set_is_empty(concerned) ? among : concerned;
}

uint8_t state_agreed_leader(const struct state *self, struct node_set among, int64_t now_us) {
    const struct node_set running =
        set_intersect(state_nodes_needing_leader(self, among), state_running(self));
    const struct node_set reporting = set_minus(running, state_non_reporting(self, now_us));
    if (set_is_empty(running))
        return NODE_NONE;

    /* All reporting nodes must name the same leader as the first. */
    const uint8_t leader = set_is_empty(reporting)
                               ? state_leader(self, now_us)
                               : state_accepted_leader(self, set_first(reporting), now_us);
    if (leader == NODE_NONE || !state_is_leader(self, leader, now_us))
        return NODE_NONE;

    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (set_has(reporting, i) &&
            !state_is_same_leader_group(self, state_accepted_leader(self, i, now_us), leader))
            return NODE_NONE;
    }

    /* Non-reporting nodes need time to learn of the leader. */
    return set_equal(reporting, running) || now_us >= state_announced_us(self, leader) ? leader
                                                                                       : NODE_NONE;
}

int64_t state_propagation_us(const struct state *self) {
    /* Twice around the largest ring. */
    enum { HOPS = 20 };
    return HOPS * self->cluster.timers.hop_us;
}

int64_t state_announced_us(const struct state *self, uint8_t leader) {
    return self->node[leader].changed_us + state_propagation_us(self);
}

int64_t state_next_change_us(const struct state *self, int64_t now_us) {
    int64_t next_us = TIME_NEVER;
    for (const struct state_node *n = self->node; n < self->node + self->cluster.node_count; n++) {
        const int64_t times_us[] = { n->lease_until_us, n->vote_until_us,
                                     pre_vote_end_us(self, n) };
        for (size_t i = 0; i < COUNT_OF(times_us); i++) {
            if (times_us[i] > now_us)
                next_us = time_min(next_us, times_us[i]);
        }
    }

    return next_us;
}

/* ---- quorums and links ---- */

struct node_set state_voters(const struct state *self) {
    return self->cluster.policy == QUORUM_ACTIVE ? self->members : voters_current(&self->voters);
}

struct node_set state_electable(const struct state *self) {
    return voters_electable(&self->voters);
}

struct node_set state_participants(const struct state *self) {
    return set_union(voters_current(&self->voters), state_electable(self));
}

bool state_can_elect(const struct state *self) {
    return voters_can_elect(&self->voters, state_running(self), self->cuts.blocked);
}

uint8_t state_count_votes(const struct state *self, struct node_set votes) {
    return set_count(set_intersect(votes, state_voters(self)));
}

bool state_is_majority(const struct state *self, struct node_set nodes) {
    return 2 * state_count_votes(self, nodes) > set_count(state_voters(self));
}

uint8_t state_quorum_size(const struct state *self) {
    return quorum_size(self->cluster.policy, self->cluster.node_count, self->members);
}

bool state_is_quorum(const struct state *self, struct node_set votes) {
    return quorum_reached(self->cluster.policy, self->cluster.node_count, self->members, votes);
}

struct node_set state_component(const struct state *self, uint8_t node) {
    /* Hops must be acknowledged, so each link must work both ways. */
    return cuts_group(&self->cuts, state_running(self), node);
}

struct node_set state_main_component(const struct state *self) {
    return state_largest_group(self, &self->cuts, state_running(self));
}

struct node_set state_largest_group(const struct state *self, const struct cuts *cuts,
                                    struct node_set nodes) {
    /* A joining node has no vote, so it only breaks ties. */
    struct node_set best = SET_EMPTY, left = nodes;
    while (!set_is_empty(left)) {
        const struct node_set group = cuts_group(cuts, nodes, set_first(left));
        const int more_votes = state_count_votes(self, group) - state_count_votes(self, best);
        if (more_votes > 0 || (more_votes == 0 && set_count(group) > set_count(best)))
            best = group;
        left = set_minus(left, group);
    }

    return best;
}

bool state_are_partitioned(const struct state *self, struct node_set nodes,
                           struct node_set relays) {
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (set_has(nodes, i) &&
            set_count(set_intersect(cuts_group(&self->cuts, relays, i), nodes)) > 1)
            return false;
    }
    return true;
}

bool state_quorum_is_pending(const struct state *self) {
    if (self->cluster.policy != QUORUM_ACTIVE || state_is_quorum(self, state_main_component(self)))
        return false;

    /* Eventually the members will be the live nodes. */
    for (uint8_t node = 0; node < self->cluster.node_count; node++) {
        if (set_has(state_running(self), node) &&
            2 * set_count(state_component(self, node)) > set_count(state_live(self)))
            return true;
    }

    return false;
}

bool state_reaches_leader(const struct state *self, uint8_t node, int64_t now_us) {
    const struct node_set leaders = state_leaders(self, now_us);
    return !set_is_empty(leaders) &&
           !set_is_empty(set_intersect(leaders, state_component(self, node)));
}

bool state_reaches_quorum(const struct state *self, uint8_t node) {
    return state_is_quorum(self, state_component(self, node));
}

bool state_has_connected_quorum(const struct state *self) {
    return timers_tolerate_lost_heartbeat(&self->cluster.timers) &&
           quorum_is_connected(self->cluster.policy, self->cluster.node_count, self->members,
                               state_running(self), self->cuts.blocked);
}
