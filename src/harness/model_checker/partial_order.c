/* The reduction `order of steps`: partial-order reduction with persistent sets (Godefroid,
 * Partial-Order Methods for the Verification of Concurrent Systems, LNCS 1032, 1996, chapter 4).
 *
 * Each move within a tick has an actor: a node, or the network, which heals links.  The moves of a
 * set of actors are persistent if one of them is due in this tick and, until an actor in the set
 * moves, no move of the other actors does any of the following:
 * - Deliver another message to the set.  Links are FIFO, so each link into the set must already
 *   hold a message or stay unused in this tick.
 * - Decide the outcome of a message of the set (by healing its link, or by reviving or resuming its
 *   receiver), or depend on the set in that way.
 * - Be visible to an invariant, if the first step of the set may be visible too.
 *
 * To predict the other actors' moves, the scan follows each existing or due message, and each
 * message that it may cause, as far as it can get in this tick.
 *
 * No state is missed.  On any path through the rest of the tick the set must move, or the tick
 * would not end.  Its first move is enabled now and commutes with all earlier moves of the others,
 * so it can be made first.  The claim follows by induction on the length of the path.
 *
 * No violation is missed.  Steps that may grant a lease keep their order.  If a rule is broken or
 * the timers are unsafe, so do all visible steps: when one step ends a lease and another grants one
 * in the same tick, single leader is violated only if the grant comes first.  Otherwise no step
 * ends a running lease or vote, so no step can hide a violation by coming earlier.  Agreement on a
 * leader is not lost within a tick either, so recovery times are unchanged.
 *
 * No move is postponed forever.  A tick has no cycle, because each move consumes a fault or a
 * resource that only time restores.  A node sends one pre-vote, and one heartbeat per term and
 * interval; after abandoning a hop it waits until a later tick (all these timers are positive); and
 * each hop brings a message nearer to its origin, where it ends.
 */
#include "harness/model_checker/partial_order.h"

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/reduce.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"

/* Actors are the node ids, followed by the network. */
enum { ACTOR_NETWORK = EXPLORE_NODES_MAX, ACTOR_COUNT };
#define TERM_RAISED UINT32_MAX /* stands for any higher term of a resent heartbeat */

struct dependency_scan {
    const struct explore_state *state;
    bool may_cut;               /* a link may still be cut in this tick */
    struct node_set contenders; /* may be granted a lease in this tick */
    /* [to]: the senders with messages in flight to it. */
    struct node_set in_flight_from[EXPLORE_NODES_MAX];

    uint8_t source; /* the node whose messages are being followed */
    /* [actor]: the actors that any set containing it must include. */
    struct node_set depends_on[ACTOR_COUNT];
    struct node_set visible_first; /* actors whose next step may be visible to an invariant */
    struct node_set visible_later; /* actors that may cause a visible step of any node */
};

/* Below, `is_first` means that the event may happen in the source's next step. */

static void mark_visible(struct dependency_scan *self, bool is_first) {
    self->visible_later = set_with(self->visible_later, self->source);
    if (is_first)
        self->visible_first = set_with(self->visible_first, self->source);
}

/* Records the dependencies that arise because the source may cause a message on this link.
 * is_order_dependent: the receiver may notice the order of this message and another. */
static void add_link_dependencies(struct dependency_scan *self, uint8_t from, uint8_t to,
                                  bool is_order_dependent, bool is_first) {
    const bool full = set_has(self->in_flight_from[to], from),
               up = self->state->node[to].status == EXPLORE_NODE_UP;
    struct node_set *source_dependencies = &self->depends_on[self->source];
    /* The receiver depends on the source if this could be its next message from the link, or if it
     * is not up, since its revive or resume then decides whether the message arrives. */
    if (!up || (is_order_dependent && !full))
        self->depends_on[to] = set_with(self->depends_on[to], self->source);
    /* In its first step, the source depends on a receiver that is not up.  It also depends on the
     * receiver if the link may be cut, since the cut is then a move of the receiver (see
     * actor_of()). */
    if (is_first && (!up || (full && self->may_cut)))
        *source_dependencies = set_with(*source_dependencies, to);
    /* On a cut link, the network actor decides whether the message is lost. */
    if (!set_has(self->state->blocked[from], to) || self->state->config->faults_only_between_ticks)
        return;

    self->depends_on[ACTOR_NETWORK] = set_with(self->depends_on[ACTOR_NETWORK], self->source);
    if (is_first)
        *source_dependencies = set_with(*source_dependencies, ACTOR_NETWORK);
}

static void follow_receive(struct dependency_scan *self, struct message message, uint8_t at,
                           bool is_first);

/* Follows a message and its acknowledgement over one hop, and further unless the receiver will drop
 * it.  If links change only between ticks, a cut link stops it. */
static void follow_send(struct dependency_scan *self, struct message message, uint8_t from,
                        uint8_t to, bool is_first) {
    if (self->state->config->faults_only_between_ticks && set_has(self->state->blocked[from], to))
        return;

    const bool ends = reduce_message_is_ignored(self->state, &message, to);
    /* A message to the sender itself uses no link and is handled in the same step.  On a link, its
     * order matters unless it is both dropped and direct (so not acknowledged). */
    if (from != to)
        add_link_dependencies(self, from, to, !ends || !message.direct, is_first);

    /* The acknowledgement is sent in a later step, so it is never first.  compute_dependencies()
     * decides whether its order matters, once its hop is in flight. */
    if (from != to && !message.direct)
        add_link_dependencies(self, to, from, false, false);

    if (!ends)
        follow_receive(self, message, to, is_first && from == to);
}

/* Follows a message that a node originates: round the ring, directly, or both.  A direct heartbeat
 * goes to all nodes, a direct pre-vote only to the sender and later nodes, which are the worse
 * candidates. */
static void follow_originate(struct dependency_scan *self, struct message message, bool ring,
                             bool direct, bool is_first) {
    const struct explore_config *config = self->state->config;
    const uint8_t at = message.origin;
    const bool is_heartbeat = message.kind == MESSAGE_HEARTBEAT;
    /* In an unsafe config, sending or receiving any heartbeat may begin or end a lease or a vote,
     * so every such step is visible. */
    if (is_heartbeat && !config->is_safe_config)
        mark_visible(self, is_first);
    if (ring)
        follow_send(self, message, at, config->cluster.next[at], is_first);

    message.direct = true;
    for (uint8_t to = is_heartbeat ? 0 : at; direct && to < config->cluster.node_count; to++) {
        /* Skip a pre-vote to the sender itself only if its own reply cannot form a quorum. */
        if (to != at || is_heartbeat || !config->is_safe_config || !has_fixed_quorum(config))
            follow_send(self, message, at, to, is_first);
    }
}

static struct message make_heartbeat(uint8_t origin, uint32_t term) {
    return (struct message){ .kind = MESSAGE_HEARTBEAT, .origin = origin, .term = term };
}

/* Returns true if a returned heartbeat may be resent immediately in a higher term (rule 4).  That
 * happens if a voter requested one, or under `quorum active` if another node has been granted this
 * term or may be in this tick. */
static bool may_raise_term(const struct dependency_scan *self, const struct message *message) {
    const struct explore_state *state = self->state;
    const uint32_t granted = state->active_list.granted_term;
    if (message->term == TERM_RAISED)
        return false; /* it already goes to every node */
    /* In an unsafe config, be conservative. */
    if (message->needed_term > message->term || !state->config->is_safe_config)
        return true;
    if (state->config->cluster.policy != QUORUM_ACTIVE)
        return false;

    return !set_is_empty(set_without(self->contenders, message->origin)) ||
           (message->term <= granted && state->node[message->origin].elect.lease_term != granted);
}

/* Follows the reaction of node `at` to a message that it does not drop: forwarding it or, as its
 * origin, sending heartbeats. */
static void follow_receive(struct dependency_scan *self, struct message message, uint8_t at,
                           bool is_first) {
    const struct explore_config *config = self->state->config;
    const struct hard_state hard_state = self->state->node[at].elect.hard_state;
    const bool returned = message.origin == at, is_heartbeat = message.kind == MESSAGE_HEARTBEAT;
    /* A returning heartbeat may grant a lease.  In an unsafe config, every vote is visible. */
    if (is_heartbeat && (returned || !config->is_safe_config))
        mark_visible(self, is_first);

    if (!returned) {
        /* An unbound node that cannot vote in this term requests a higher one.  A direct message
         * gets a reply to its origin; any other continues round the ring. */
        const bool rejects =
            message.term < hard_state.term ||
            (message.term == hard_state.term && message.origin != hard_state.voted_for);
        if (is_heartbeat && rejects && !reduce_vote_outlasts_tick(self->state, at) &&
            message.needed_term <= hard_state.term)
            message.needed_term = hard_state.term + 1;
        follow_send(self, message, at, message.direct ? message.origin : config->cluster.next[at],
                    is_first);
    } else if (!is_heartbeat) {
        /* The pre-vote has returned, so the node sends heartbeats (rule 5): directly after a direct
         * pre-vote, and round the ring otherwise or if all nodes may have replied. */
        const bool ring =
            !message.direct || config->cluster.node_count == 2 || !has_fixed_quorum(config);
        follow_originate(self, make_heartbeat(at, hard_state.term + 1), ring, message.direct,
                         is_first);
    } else if (may_raise_term(self, &message)) {
        follow_originate(self, make_heartbeat(at, TERM_RAISED), true, true, is_first);
    }
}

/* Follows the messages that the source sends when its timers fire or it is revived: retried hops,
 * heartbeats and pre-votes. */
static void follow_timers(struct dependency_scan *self) {
    const uint8_t at = self->source;
    const struct explore_config *config = self->state->config;
    const struct explore_node *node = &self->state->node[at];
    const struct elect *elect = &node->elect;
    const int64_t now_us = local_us(self->state, at);
    const struct message pre_vote = { .kind = MESSAGE_PRE_VOTE, .origin = at };
    /* retry: the node has sent or yielded to a pre-vote since it last voted, so its next pre-vote
     * is direct. */
    const bool up = node->status == EXPLORE_NODE_UP,
               retry = elect->last_pre_vote_us != TIME_DISTANT_PAST;

    /* A node that is not up acts in this tick only if it can be revived or resumed within it.  That
     * move precedes its messages, so `up` is passed as is_first below. */
    if (!up && config->faults_only_between_ticks)
        return;
    if (!up && !config->is_safe_config)
        mark_visible(self, true);

    /* Once revived, a node that has ever voted waits for a while, unless a rule is broken. */
    if (node->status == EXPLORE_NODE_DOWN) {
        follow_originate(self, pre_vote,
                         elect->hard_state.voted_for == NODE_NONE || !config->is_safe_config, false,
                         up);
        return;
    }

    /* A hop that has timed out is resent to the node after its receiver, unless that receiver was
     * the message's origin. */
    for (const struct pending_hop *hop = elect->pending_hops;
         hop < elect->pending_hops + elect->pending_hop_count; hop++) {
        if (hop->deadline_us <= now_us && hop->to != hop->message.origin)
            follow_send(self, hop->message, at, config->cluster.next[hop->to], up);
    }

    if (elect_role_deadline_us(elect, &config->cluster) > now_us)
        return;

    /* A candidate or leader sends a heartbeat round the ring, and also directly while it has direct
     * replies.  A node whose vote has expired may also send a pre-vote. */
    if (elect->role != ROLE_FOLLOWER)
        follow_originate(self, make_heartbeat(at, elect->hard_state.term), true,
                         !set_is_empty(elect->collected_votes), up);
    if (elect_can_vote(elect, now_us))
        follow_originate(self, pre_vote, !retry || !config->is_safe_config, retry, up);
}

/* Computes self->depends_on: follows everything that timers and messages in flight may cause in
 * this tick, then takes the transitive closure. */
static void compute_dependencies(struct dependency_scan *self) {
    const struct explore_state *state = self->state;
    const struct inflight_message *begin = state->inflight, *end = begin + state->inflight_count;
    const uint8_t nodes = state->config->cluster.node_count;
    for (const struct inflight_message *flight = begin; flight < end; flight++)
        self->in_flight_from[flight->to] =
            set_with(self->in_flight_from[flight->to], flight->message.from);

    /* A contender is a candidate or leader, or a follower whose pre-vote may still succeed. */
    for (uint8_t i = 0; i < nodes && state->config->cluster.policy == QUORUM_ACTIVE; i++) {
        const struct message own_pre_vote = { .kind = MESSAGE_PRE_VOTE, .origin = i };
        if (state->node[i].elect.role != ROLE_FOLLOWER ||
            !reduce_message_is_ignored(state, &own_pre_vote, i))
            self->contenders = set_with(self->contenders, i);
    }

    for (self->source = 0; self->source < nodes; self->source++)
        follow_timers(self);
    for (const struct inflight_message *flight = begin; flight < end; flight++) {
        const struct message *message = &flight->message;
        const uint8_t from = message->from, at = flight->to;
        self->source = at;
        /* An acknowledgement causes no message, and neither does a receiver that stays down or
         * paused for the whole tick. */
        if (message->kind == MESSAGE_ACKNOWLEDGEMENT)
            continue;
        if (state->node[at].status != EXPLORE_NODE_UP && state->config->faults_only_between_ticks)
            continue;

        /* Only the first message on a link can arrive in the receiver's next step.  The order of
         * its acknowledgement matters unless it can be delivered immediately. */
        const bool behind =
            flight > begin && flight[-1].to == at && flight[-1].message.from == from;
        const bool is_first = state->node[at].status == EXPLORE_NODE_UP && !behind;
        if (!message->direct)
            add_link_dependencies(self, at, from, !reduce_ack_is_immediate(state, from, message),
                                  is_first);
        if (!reduce_message_is_ignored(state, message, at))
            follow_receive(self, *message, at, is_first);
    }

    /* Each actor depends on itself, and visible steps keep their order. */
    struct node_set *needs = self->depends_on;
    for (uint8_t i = 0; i < ACTOR_COUNT; i++) {
        needs[i] = set_with(needs[i], i);
        if (set_has(self->visible_first, i))
            needs[i] = set_union(needs[i], self->visible_later);
    }

    /* Transitive closure (Warshall's algorithm). */
    for (uint8_t via = 0; via < ACTOR_COUNT; via++) {
        for (uint8_t i = 0; i < ACTOR_COUNT; i++) {
            if (set_has(needs[i], via))
                needs[i] = set_union(needs[i], needs[via]);
        }
    }
}

/* Returns true if the scan's assumptions hold for the rest of this tick: hops take no time, and the
 * only remaining faults are losses, duplicates and one last cut. */
static bool can_predict_tick(const struct explore_state *self) {
    const struct cluster_config *config = &self->config->cluster;
    unsigned unmodelled =
        possible_mid_tick_faults(self) & ~(1u << BOUND_LOSSES | 1u << BOUND_DUPLICATES);
    if (has_one_cut_left(self))
        unmodelled &= ~(1u << BOUND_CUTS);
    if (unmodelled != 0 || self->config->ticks.hop > 0)
        return false;

    /* A node might become free to send a pre-vote in any step. */
    if (reduce_may_release_vote(self) || rule_is_broken(config->broken_rules, RULE_VOTE_TIMEOUT))
        return false;
    if (self->inflight_count > 0 && self->inflight[self->inflight_count - 1].is_late)
        return false;
    if (config->policy != QUORUM_ACTIVE)
        return true;

    /* Every step reads the active list, so it must not change in this tick: no node is down and
     * could be revived, and no queued change is due. */
    for (int i = 0; i < config->node_count; i++) {
        if (self->node[i].status == EXPLORE_NODE_DOWN)
            return false;
    }

    return membership_next_change_us(&self->active_list) > self->now_us;
}

/* Returns the actor of a move.  A message belongs to its receiver, and so does a cut that drops
 * one.  A cut of an empty link can only drop an acknowledgement, so it belongs to the sender. */
static uint8_t actor_of(const struct explore_state *state, struct move move) {
    if (move.kind == MOVE_HEAL)
        return ACTOR_NETWORK;
    if (move.kind == MOVE_CUT)
        return has_inflight_message(state, move.operand, move.receiver) ? move.receiver
                                                                        : move.operand;
    /* For MOVE_TIMER and the kinds from MOVE_KILL on that occur here, the operand is a node.  For
     * the others it is an index into inflight[]. */
    const bool of_node = move.kind == MOVE_TIMER || move.kind >= MOVE_KILL;
    return of_node ? move.operand : state->inflight[move.operand].to;
}

int partial_order_reduce(const struct explore_state *state, struct move *moves, int count) {
    if (count < 2 || !has_reduction(state->config, REDUCE_ORDER) || !can_predict_tick(state))
        return count;

    uint8_t actor[MOVES_MAX];
    struct node_set actors = SET_EMPTY;
    for (int i = 0; i < count; i++) {
        actor[i] = actor_of(state, moves[i]);
        actors = set_with(actors, actor[i]);
    }

    if (set_count(actors) == 1)
        return count;

    struct dependency_scan self = { .state = state,
                                    .may_cut =
                                        (possible_mid_tick_faults(state) >> BOUND_CUTS & 1) != 0 };
    compute_dependencies(&self);

    /* `actors` now becomes the chosen set.  It stays all of them unless a set has fewer moves. */
    int fewest = count, selected_count = 0;
    for (int i = 0; i < count; i++) {
        /* A set needs a move that is due; faults and repairs are optional. */
        if (moves[i].kind >= MOVE_FIRST_FAULT)
            continue;

        int size = 0;
        for (int k = 0; k < count; k++)
            size += set_has(self.depends_on[actor[i]], actor[k]);
        if (size >= fewest)
            continue;

        fewest = size;
        actors = self.depends_on[actor[i]];
    }

    for (int i = 0; i < count; i++) {
        if (set_has(actors, actor[i]))
            moves[selected_count++] = moves[i];
    }

    return selected_count;
}
