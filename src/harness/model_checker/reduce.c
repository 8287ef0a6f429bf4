/* State space reductions.  tests/unit/harness/model_checker_reductions.c disables each one and
 * compares the reached states; model_checker_search.c in the same directory compares the verdicts.
 *
 * `acks`: an acknowledgement is delivered immediately if nothing can intervene: its receiver is up
 * and waits long enough, and no partition or pause can begin.  Its only effect is to remove a hop
 * from a waiting list.  Anything else that is due there is a separate move, as is losing or
 * delaying the acknowledgement.  It overtakes earlier messages on its link, so a few extra states
 * are reached, but none is missed.  If a cut remains, the link must be empty, so that the cut can
 * equally precede the acknowledgement.
 *
 * `unused acks`: an acknowledgement that no hop waits for is discarded if it has no effect: its
 * receiver is up and must receive it within the tick.
 *
 * `unused messages`: a message is discarded if it has no effect and no node waits for it: its
 * receiver is bound by a vote or is the better candidate, or it returns too late.  None of this
 * changes within a tick, unless a node resigns.
 *
 * `safe hops`: a wait is discarded if its acknowledgement is certain to arrive in this tick.  Once
 * no fault remains and this holds for all further hops of a node, its backoff and the send times of
 * its hops are discarded too.  Two kinds of wait are kept:
 *  - an overdue one, which may time out before its acknowledgement arrives;
 *  - one for a resignation, since the time allowed for a handover depends on it.
 *
 * `order of hops`: no rule depends on which hop has waited longest, so they are sorted.
 *
 * `time jump` and `idle cuts` are in moves.c, `relative terms` in pack.c, `order of steps` in
 * partial_order.c.  Symmetry reduction does not apply, because node names are priorities.
 */
#include "harness/model_checker/reduce.h"

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/network/node_clock.h"

/* Returns the sender of the hop that this message is or acknowledges. */
static uint8_t hop_sender(const struct inflight_message *flight) {
    return flight->message.kind == MESSAGE_ACKNOWLEDGEMENT ? flight->to : flight->message.from;
}

static int find_pending_hop(const struct explore_state *self, uint8_t node, uint32_t hop) {
    const struct elect *elect = &self->node[node].elect; /* empty if the node is down */
    for (int i = 0; i < elect->pending_hop_count; i++) {
        if (elect->pending_hops[i].message.hop == hop)
            return i;
    }
    return -1;
}

static bool has_overdue_hop(const struct explore_state *self, uint8_t node) {
    const struct elect *elect = &self->node[node].elect;
    for (int i = 0; i < elect->pending_hop_count; i++) {
        if (elect->pending_hops[i].deadline_us <= local_us(self, node))
            return true;
    }
    return false;
}

bool reduce_may_release_vote(const struct explore_state *self) {
    if (self->faults_left[BOUND_RESIGNS] != 0)
        return true;
    if (self->config->bound[BOUND_RESIGNS] == 0)
        return false;

    for (int i = 0; i < self->inflight_count; i++) {
        if (self->inflight[i].message.kind == MESSAGE_RESIGNATION)
            return true;
    }

    for (int i = 0; i < self->config->cluster.node_count; i++) {
        const struct elect *elect = &self->node[i].elect;
        for (int k = 0; k < elect->pending_hop_count; k++) {
            if (elect->pending_hops[k].message.kind == MESSAGE_RESIGNATION)
                return true;
        }
    }

    return false;
}

/* ---- acknowledgements and other messages that need not be in flight ---- */

/* Returns true if delivering an acknowledgement to the node now has no side effects. */
static bool is_ready_for_ack(const struct explore_state *self, uint8_t node) {
    const struct cluster_config *config = &self->config->cluster;
    const struct elect *elect = &self->node[node].elect;
    const int64_t now_us = local_us(self, node);
    /* With a backoff, a timely acknowledgement would also reset that, which is a further effect. */
    if (self->node[node].status != EXPLORE_NODE_UP || elect->backoff_exponent > 0)
        return false;

    /* The delivery is a step, in which the role timer (stepping down, a heartbeat, a pre-vote)
     * would fire before an overdue hop is abandoned. */
    if (has_overdue_hop(self, node) && elect_role_deadline_us(elect, config) <= now_us)
        return false;

    /* A slow acknowledgement raises the backoff and a timely one resets it, so order matters. */
    for (int i = 0; has_slow_hops(self->config) && i < self->inflight_count; i++) {
        const struct message *message = &self->inflight[i].message;
        if (hop_sender(&self->inflight[i]) != node || message->direct)
            continue;
        if (message->hop_sent_us < now_us - config->timers.hop_timeout_us)
            return false;
    }

    return true;
}

bool reduce_ack_completes_hop(const struct explore_state *self, uint8_t node,
                              const struct message *hop) {
    const struct explore_config *config = self->config;
    const unsigned faults = possible_mid_tick_faults(self);
    if (!has_reduction(config, REDUCE_ACKS))
        return false;
    if ((faults & (1u << BOUND_PAUSES | 1u << BOUND_PARTITIONS)) != 0)
        return false;

    const int at = find_pending_hop(self, node, hop->hop);
    if (at < 0 || !is_ready_for_ack(self, node))
        return false;

    const struct pending_hop *wait = &self->node[node].elect.pending_hops[at];
    /* A remaining cut is allowed only if it is the last, no link is cut yet, and the reverse link
     * is empty. */
    if ((faults & 1u << BOUND_CUTS) != 0 && (config->ticks.hop > 0 || !has_one_cut_left(self) ||
                                             has_inflight_message(self, wait->to, node)))
        return false;

    /* The hop's timeout must outlast the acknowledgement's delay of up to ticks.hop ticks.  Twice
     * that suffices even on the fastest clock. */
    return wait->deadline_us > local_us(self, node) + config->ticks.hop * 2 * config->tick_us;
}

/* Returns true if a message may be delayed, and so find a timer due or its receiver paused. */
static bool may_be_delayed(const struct explore_state *self) {
    return self->config->ticks.hop > 0 ||
           (possible_mid_tick_faults(self) & (1u << BOUND_LATE | 1u << BOUND_PAUSES)) != 0;
}

bool reduce_ack_is_immediate(const struct explore_state *self, uint8_t node,
                             const struct message *hop) {
    if (reduce_ack_completes_hop(self, node, hop))
        return true;
    /* It must be within the timeout, so that it cannot raise the node's backoff. */
    return has_reduction(self->config, REDUCE_UNUSED_ACKS) && !may_be_delayed(self) &&
           local_us(self, node) - hop->hop_sent_us <= self->config->cluster.timers.hop_timeout_us &&
           find_pending_hop(self, node, hop->hop) < 0 && is_ready_for_ack(self, node);
}

bool reduce_vote_outlasts_tick(const struct explore_state *self, uint8_t node) {
    const struct elect *elect = &self->node[node].elect;
    const int64_t now_us = local_us(self, node);
    if (self->node[node].status != EXPLORE_NODE_UP || elect_can_vote(elect, now_us))
        return false;
    return elect->role == ROLE_FOLLOWER ||
           elect_role_deadline_us(elect, &self->config->cluster) > now_us;
}

bool reduce_message_is_ignored(const struct explore_state *self, const struct message *message,
                               uint8_t node) {
    const struct cluster_config *config = &self->config->cluster;
    const struct elect *elect = &self->node[node].elect;
    if (self->node[node].status != EXPLORE_NODE_UP || config->broken_rules.bits != 0)
        return false;

    /* Any step would fire a timer that is due. */
    const bool bound = reduce_vote_outlasts_tick(self, node), returned = message->origin == node;
    if (!bound && elect_role_deadline_us(elect, config) <= local_us(self, node))
        return false;

    const uint32_t term = elect->hard_state.term;
    const bool follower = elect->role == ROLE_FOLLOWER, old = message->term < term;
    /* A pre-vote is dropped by a bound node, by a better candidate (a lower number), and by its
     * origin if that is not collecting direct replies.  Hops take no time here, so rule 2 has no
     * grace period. */
    if (message->kind == MESSAGE_PRE_VOTE) {
        /* A node that has resigned lets worse candidates pass. */
        const bool worse = message->origin > node && !elect->resigned;
        return bound || worse || (returned && set_is_empty(elect->collected_votes));
    }

    /* Another node's heartbeat is forwarded round the ring.  A direct one gets no reply from a node
     * that cannot vote for it. */
    if (!returned)
        return message->direct && bound && (elect->hard_state.voted_for != message->origin || old);

    /* A node ignores its own heartbeat after stepping down or leaving that term, unless the
     * heartbeat requests a higher term. */
    return (follower && bound) ||
           (message->needed_term <= term && (old || (follower && message->term == term)));
}

bool reduce_is_unused_message(const struct explore_state *self,
                              const struct inflight_message *flight) {
    const struct message *message = &flight->message;
    if (message->kind == MESSAGE_ACKNOWLEDGEMENT || flight->is_late)
        return false;
    if (!has_reduction(self->config, REDUCE_UNUSED_MESSAGES) || may_be_delayed(self))
        return false;
    if (reduce_may_release_vote(self) || !reduce_message_is_ignored(self, message, flight->to))
        return false;

    /* If the message is acknowledged, its sender must receive that immediately and not be killed
     * first. */
    return message->direct || (possible_mid_tick_faults(self) == 0 &&
                               !set_has(self->blocked[flight->to], message->from) &&
                               reduce_ack_is_immediate(self, message->from, message));
}

/* Returns true if a hop is acknowledged within its tick, barring further faults. */
static bool is_reliable(const struct explore_state *self, uint8_t from, uint8_t to) {
    return self->node[to].status == EXPLORE_NODE_UP && !set_has(self->blocked[from], to) &&
           !set_has(self->blocked[to], from);
}

/* Returns true if all future hops of the node are reliable.  They go to its successor, or to the
 * successor of a node that it skips. */
static bool has_safe_hops(const struct explore_state *self, uint8_t node) {
    const uint8_t *next = self->config->cluster.next;
    const struct elect *elect = &self->node[node].elect;
    bool safe = is_reliable(self, node, next[node]);

    for (int i = 0; i < elect->pending_hop_count && safe; i++) {
        /* After a hop times out, the node tries the next node round the ring.  A hop to itself uses
         * no link. */
        const uint8_t to = next[elect->pending_hops[i].to];
        safe = to == node || is_reliable(self, node, to);
    }

    return safe;
}

void reduce_safe_hops(struct explore_state *self) {
    const struct explore_config *config = self->config;
    const unsigned faults = possible_mid_tick_faults(self);
    struct inflight_message *const end = self->inflight + self->inflight_count;
    if (!has_reduction(config, REDUCE_SAFE_HOPS) || config->ticks.hop > 0)
        return;
    /* Any fault but a kill could lose or delay the acknowledgement. */
    if ((faults & ~(1u << BOUND_KILLS)) != 0)
        return;

    for (const struct inflight_message *flight = self->inflight; flight < end; flight++) {
        const uint8_t sender = hop_sender(flight);
        struct elect *elect = &self->node[sender].elect;
        /* A direct message has no pending hop, a late one may not arrive in this tick, and a sender
         * that is not up cannot receive the acknowledgement. */
        if (flight->message.direct || flight->is_late ||
            self->node[sender].status != EXPLORE_NODE_UP)
            continue;

        /* A message to the hop's sender is the acknowledgement, which a kill cannot stop.  Any
         * other message is the hop itself, which is safe only if no kill remains and its receiver
         * can reply. */
        if (flight->to != sender && (faults != 0 || !is_reliable(self, sender, flight->to)))
            continue;

        const int at = find_pending_hop(self, sender, flight->message.hop);
        if (at < 0 || elect->pending_hops[at].deadline_us <= local_us(self, sender))
            continue;

        /* The hop of a resignation stays pending, with the same deadline in all such states. */
        elect->pending_hops[at].deadline_us =
            local_us(self, sender) + config->cluster.timers.hop_timeout_us;
        if (elect->pending_hops[at].message.kind == MESSAGE_RESIGNATION)
            continue;

        /* The list has no order, so the last hop fills the gap.  Its unused entries must be
         * zero. */
        elect->pending_hops[at] = elect->pending_hops[--elect->pending_hop_count];
        elect->pending_hops[elect->pending_hop_count] = (struct pending_hop){};
    }

    /* Without slow hops there are no backoffs or send times to discard.  While any fault remains, a
     * later hop may be slow, so both still matter. */
    if (!has_slow_hops(config) || !is_fault_budget_exhausted(self))
        return;

    for (uint8_t node = 0; node < config->cluster.node_count; node++) {
        uint8_t *backoff = &self->node[node].elect.backoff_exponent;
        if (*backoff > 0 && has_safe_hops(self, node))
            *backoff = 0;
    }

    /* The send time of a hop only affects its sender's backoff, so reset it to now. */
    for (struct inflight_message *flight = self->inflight; flight < end; flight++) {
        const uint8_t sender = hop_sender(flight);
        const int64_t now_us = local_us(self, sender);
        if (flight->message.direct || flight->message.hop_sent_us == now_us)
            continue;
        if (has_safe_hops(self, sender))
            flight->message.hop_sent_us = now_us;
    }
}

/* ---- message digests ---- */

struct message_digest reduce_message_digest(const struct explore_state *state,
                                            const struct message *message) {
    const struct explore_config *config = state->config;
    struct message_digest digest = { .votes = message->votes.bits };
    if (message->kind != MESSAGE_HEARTBEAT)
        return digest;

    const struct elect *origin = &state->node[message->origin].elect; /* a follower if it is down */
    const bool may_grant =
        origin->role != ROLE_FOLLOWER && origin->hard_state.term == message->term;
    /* A broken rule may let the origin return to that term; then the heartbeat still matters. */
    if (!may_grant && has_monotonic_terms(config))
        return (struct message_digest){};

    /* A lease counts from the sending of its heartbeat (sent_us), on the clock of its origin. */
    const int64_t left_us =
        message->sent_us + config->cluster.timers.lease_us - local_us(state, message->origin);
    if (left_us <= 0)
        return digest;

    /* Division by a constant is faster, and this runs for every message of every state. */
    const int64_t units =
        config->unit_us == EXPLORE_UNIT_US ? left_us / EXPLORE_UNIT_US : left_us / config->unit_us;
    REQUIRE(units <= UINT8_MAX);
    digest.lease_left_units = (uint8_t)units;
    return digest;
}

struct message_digest reduce_inflight_digest(const struct explore_state *state,
                                             const struct inflight_message *flight) {
    const struct explore_config *config = state->config;
    const struct message *message = &flight->message;
    const uint8_t sender = hop_sender(flight);
    struct message_digest digest = {};
    if (message->kind != MESSAGE_ACKNOWLEDGEMENT)
        digest = reduce_message_digest(state, message);

    digest.position = message->direct
                          ? POSITION_DIRECT
                          : (uint8_t)(find_pending_hop(state, sender, message->hop) + 1);
    if (message->direct || !has_slow_hops(config))
        return digest;

    /* The backoff is capped at the heartbeat interval, so longer delays are equivalent. */
    const int64_t age_us = local_us(state, sender) - message->hop_sent_us;
    digest.age_units =
        (uint8_t)(time_min(age_us, config->cluster.timers.heartbeat_us) / config->unit_us);
    return digest;
}

uint64_t reduce_inflight_key(const struct explore_state *state,
                             const struct inflight_message *flight) {
    const struct message *message = &flight->message;
    const struct message_digest digest = reduce_inflight_digest(state, flight);
    /* The widths suffice for EXPLORE_NODES_MAX nodes.  Only the low 12 bits of terms are used,
     * since the terms of one state lie close together. */
    return (uint64_t)message->from << 60 | (uint64_t)flight->to << 56 |
           (uint64_t)message->kind << 54 | (uint64_t)message->origin << 50 |
           (uint64_t)(message->term & 4095) << 38 | (uint64_t)(message->needed_term & 4095) << 26 |
           (uint64_t)(digest.votes & 31) << 21 | (uint64_t)digest.position << 16 |
           (uint64_t)digest.age_units << 8 | digest.lease_left_units;
}

/* ---- normal form ---- */

/* Messages are sorted by link, and keep their order on it.  Late ones come last, by content. */
static bool sorts_after(const struct explore_state *self, const struct inflight_message *a,
                        const struct inflight_message *b) {
    if (a->is_late != b->is_late)
        return a->is_late;
    if (a->is_late)
        return reduce_inflight_key(self, a) > reduce_inflight_key(self, b);
    return (a->message.from << 4 | a->to) > (b->message.from << 4 | b->to);
}

/* Returns true if the vote of a down node can still affect a verdict.  It cannot if it has expired
 * or names no node, or if its recipient leads with a lease that ends later. */
static bool vote_matters(const struct explore_state *self, const struct explore_node *down_node) {
    if (elect_can_vote(&down_node->elect, down_node->clock.local_us))
        return false;
    if (down_node->elect.hard_state.voted_for == NODE_NONE)
        return false;

    const struct explore_node *leader = &self->node[down_node->elect.hard_state.voted_for];
    return leader->elect.role != ROLE_LEADER ||
           node_clock_to_cluster(&leader->clock, leader->elect.lease_until_us) <=
               node_clock_to_cluster(&down_node->clock, down_node->elect.vote_until_us);
}

void reduce_normalize(struct explore_state *self) {
    reduce_safe_hops(self);
    for (int n = 0; n < self->config->cluster.node_count; n++) {
        struct explore_node *node = &self->node[n];
        struct pending_hop *list = node->elect.pending_hops;
        if (node->status == EXPLORE_NODE_DOWN && !vote_matters(self, node))
            node->elect.vote_until_us = TIME_DISTANT_PAST;

        /* `order of hops`: insertion sort by kind and origin, the order in which the node abandons
         * overdue hops anyway. */
        for (int i = 1;
             i < node->elect.pending_hop_count && has_reduction(self->config, REDUCE_HOPS); i++) {
            const struct pending_hop hop = list[i];
            int at = i;
            for (; at > 0 && pending_hop_precedes(&hop, &list[at - 1]); at--)
                list[at] = list[at - 1];
            list[at] = hop;
        }
    }

    for (int i = 1; i < self->inflight_count; i++) {
        const struct inflight_message flight = self->inflight[i];
        int at = i;
        for (; at > 0 && sorts_after(self, &self->inflight[at - 1], &flight); at--)
            self->inflight[at] = self->inflight[at - 1];
        self->inflight[at] = flight;
    }
}
