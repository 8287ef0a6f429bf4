/* Packs a state into a few dozen canonical bytes.
 *
 * Two states of one config with equal bytes are equivalent.  They may differ in absolute time, hop
 * numbers, message ids and absolute terms:
 *  - times are relative to now, and clamped where they no longer matter;
 *  - terms are relative to the lowest one in the state (reduction `relative terms`), so the term
 *    bound limits their spread;
 *  - a hop number becomes the hop's position in its sender's list;
 *  - a heartbeat that can no longer grant a lease loses its votes and its age;
 *  - the time of a node's last pre-vote becomes its remaining wait.
 *
 * Times take one byte, in units of EXPLORE_UNIT_US; terms take four bits.  Each put_ function
 * writes at `at` and returns the next position; its get_ function reads the same fields in the same
 * order.  Fields that the config makes constant are omitted.
 */
#include "harness/model_checker/pack.h"

#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/reduce.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/network/node_clock.h"

/* NIBBLE_NONE is "no node" in four bits.  UNPACK_AT_TICKS is the time of an unpacked state. */
enum { NIBBLE_NONE = NODE_NONE & 15, UNPACK_AT_TICKS = 1000 };
/* First byte of a node: the status takes two bits, the role the next two. */
enum { ROLE_SHIFT = 2, FOLLOWS = 16, HAS_PENDING_WRITE = 32, FAST_CLOCK = 64, HAS_PRE_VOTE = 128 };
enum { RESIGNED = 128 }; /* in the byte with the set of replies */
enum { JOINS = 128 };    /* in a change of the active list */
enum { LATE = 128 };     /* in place of a message's remaining ticks */

static bool has_cuts(const struct explore_config *config) {
    return config->bound[BOUND_PARTITIONS] > 0 || config->bound[BOUND_CUTS] > 0;
}

/* Returns true if a message can stay in flight while time advances. */
static bool has_message_delay(const struct explore_config *config) {
    return config->ticks.hop > 0 || config->bound[BOUND_LATE] > 0;
}

/* Returns how long an overdue heartbeat time stays relevant.  Rule 4 (a heartbeat returns)
 * identifies the last heartbeat by when the next was due, so that time matters while the last can
 * still grant a lease. */
static int64_t heartbeat_horizon_us(const struct cluster_config *config) {
    return time_max(0, config->timers.lease_us - config->timers.heartbeat_us);
}

/* ---- packing ---- */

/* The write position is passed by value instead of stored here: byte stores may alias anything, so
 * the compiler would reload this struct after each one. */
struct packer {
    const struct explore_state *state;
    const struct explore_config *config;
    bool is_fence_relevant;   /* a write with a lower fencing token is still possible */
    uint32_t lowest, highest; /* of all terms in the state */
    uint32_t shift;           /* subtracted from every term but 0 */
};

static void include_term(struct packer *packer, uint32_t term) {
    if (term < packer->lowest)
        packer->lowest = term;
    if (term > packer->highest)
        packer->highest = term;
}

static void include_message_terms(struct packer *packer, const struct message *message) {
    if (message->kind != MESSAGE_HEARTBEAT && message->kind != MESSAGE_RESIGNATION)
        return;
    include_term(packer, message->term);
    if (message->needed_term != 0)
        include_term(packer, message->needed_term - 1); /* no node has that term yet */
}

/* Finds the lowest and highest relevant term in the state, and the shift that makes the lowest 1.
 * The fence counts only while a write below it is still possible. */
static void find_term_range(struct packer *packer) {
    const struct explore_state *state = packer->state;
    const int nodes = packer->config->cluster.node_count;
    packer->lowest = UINT32_MAX;

    for (const struct explore_node *node = state->node; node < state->node + nodes; node++) {
        include_term(packer, node->elect.hard_state.term);
        if (node->has_pending_write)
            include_term(packer, node->write_term);
        if (node->elect.role == ROLE_LEADER)
            include_term(packer, node->elect.lease_term);
    }

    /* If a broken rule lets a node return to an old term, any write may still be too low. */
    packer->is_fence_relevant =
        packer->lowest < state->fence.highest_token || !has_monotonic_terms(packer->config);
    if (packer->is_fence_relevant)
        include_term(packer, state->fence.highest_token);

    for (const struct explore_node *node = state->node; node < state->node + nodes; node++) {
        for (int i = 0; i < node->elect.pending_hop_count; i++)
            include_message_terms(packer, &node->elect.pending_hops[i].message);
    }

    for (int i = 0; i < state->inflight_count; i++)
        include_message_terms(packer, &state->inflight[i].message);
    for (int i = 0; i < state->grants.count; i++)
        include_term(packer, state->grants.items[i].term);
    /* The highest grant is stored separately, and exists only if it has a node. */
    if (state->grants.highest_node != NODE_NONE)
        include_term(packer, state->grants.highest_term);
    if (has_reduction(packer->config, REDUCE_TERMS) && packer->lowest > 1)
        packer->shift = packer->lowest - 1;
}

/* Returns a term shifted into four bits.  0 means "none" and stays 0. */
static unsigned packed_term(const struct packer *packer, uint32_t term) {
    return term == 0 ? 0 : (term - packer->shift) & 15;
}

static uint8_t *put(uint8_t *at, unsigned byte) {
    *at = (uint8_t)byte;
    return at + 1;
}

/* Writes a remaining time, which must be a whole number of units.  An expired time is 0. */
static inline uint8_t *put_remaining(uint8_t *at, int64_t left_us) {
    if (left_us <= 0)
        return put(at, 0);
    REQUIRE(left_us <= UINT8_MAX * EXPLORE_UNIT_US);
    const unsigned left = (unsigned)left_us, units = left / EXPLORE_UNIT_US;
    REQUIRE(units * EXPLORE_UNIT_US == left);
    return put(at, units);
}

/* Writes a message's content: the term of a resignation, the votes of a pre-vote, or the votes,
 * terms and remaining lease time of a heartbeat. */
static uint8_t *put_content(const struct packer *packer, uint8_t *at, const struct message *message,
                            struct message_digest digest) {
    if (message->kind == MESSAGE_RESIGNATION)
        return put(at, packed_term(packer, message->term));

    at = put(at, digest.votes);
    if (message->kind != MESSAGE_HEARTBEAT)
        return at;

    at = put(at,
             packed_term(packer, message->term) << 4 | packed_term(packer, message->needed_term));
    return put(at, digest.lease_left_units);
}

/* Writes a node: flags, term, vote and its expiry.  Unless the node is down, the timers of its role
 * and its pending hops follow. */
static uint8_t *put_node(const struct packer *packer, uint8_t *at,
                         const struct explore_node *node) {
    const struct cluster_config *config = &packer->config->cluster;
    const struct elect *elect = &node->elect;
    /* A node's deadlines are on its own clock.  `up` includes a paused node, which keeps its
     * timers.  `follows` has no effect once the vote has expired.  With drift a clock is either
     * DRIFT_PPM fast or slow, so one bit suffices. */
    const int64_t now_us = node->clock.local_us;
    const bool up = node->status != EXPLORE_NODE_DOWN, is_free = elect_can_vote(elect, now_us);
    const bool has_pre_vote = up && elect->last_pre_vote_us != TIME_DISTANT_PAST;
    at = put(at, (unsigned)node->status | (unsigned)elect->role << ROLE_SHIFT |
                     (up && elect->is_following && !is_free ? FOLLOWS : 0u) |
                     (node->has_pending_write ? HAS_PENDING_WRITE : 0u) |
                     (node->clock.drift_ppm > 0 ? FAST_CLOCK : 0u) |
                     (has_pre_vote ? HAS_PRE_VOTE : 0u));
    at = put(at, packed_term(packer, elect->hard_state.term) << 4 |
                     (elect->hard_state.voted_for & NIBBLE_NONE));
    at = put_remaining(at, is_free ? 0 : elect->vote_until_us - now_us);
    if (!up)
        return at;

    if (has_pre_vote) {
        /* elect_pre_vote_deadline_us() is the later of the vote's expiry and the end of the
         * pre-vote interval, plus the node's slot.  If another node's resignation may end the vote
         * early, the wait must exclude the vote, so subtract longer_us, the time by which the vote
         * outlasts the interval. */
        const bool releases = !is_free && elect->hard_state.voted_for != elect->id &&
                              packer->config->bound[BOUND_RESIGNS] > 0;
        const int64_t longer_us = releases ? elect->vote_until_us - elect->last_pre_vote_us -
                                                 config->timers.pre_vote_interval_us
                                           : 0;
        at = put_remaining(at, elect_pre_vote_deadline_us(elect, config) - time_max(0, longer_us) -
                                   now_us);
    }

    /* A ring has at most five nodes, so a set of them leaves the high bit of its byte free.  The
     * count of waiting hops (at most one for each kind and origin) and the backoff take four
     * bits each. */
    at = put(at, elect->collected_votes.bits | (elect->resigned ? RESIGNED : 0u));
    if (node->has_pending_write)
        at = put(at, packed_term(packer, node->write_term));
    at = put(at, elect->pending_hop_count | (unsigned)elect->backoff_exponent << 4);

    if (elect->role != ROLE_FOLLOWER) {
        at = put_remaining(at, elect->next_heartbeat_us + heartbeat_horizon_us(config) - now_us);
        at = put(at, node->voters.bits);
    }

    if (elect->role == ROLE_CANDIDATE) {
        at = put_remaining(at, elect->candidate_since_us + config->timers.lease_us - now_us);
    } else if (elect->role == ROLE_LEADER) {
        at = put_remaining(at, elect->lease_until_us - now_us);
        at = put(at, packed_term(packer, elect->lease_term));
        if (config->policy == QUORUM_ACTIVE)
            at = put(at, node->members.bits);
    }

    for (int i = 0; i < elect->pending_hop_count; i++) {
        const struct pending_hop *hop = &elect->pending_hops[i];
        const struct message *message = &hop->message;
        at = put(at, (unsigned)message->kind << 6 | (unsigned)message->origin << 3 | hop->to);
        at = put_remaining(at, hop->deadline_us - now_us);
        at = put_content(packer, at, message, reduce_message_digest(packer->state, message));
    }

    return at;
}

/* Writes a message in flight: its kind, link, origin, hop position and timing, and its content
 * unless it is an acknowledgement. */
static uint8_t *put_inflight(const struct packer *packer, uint8_t *at,
                             const struct inflight_message *flight) {
    const struct message *message = &flight->message;
    const struct message_digest digest = reduce_inflight_digest(packer->state, flight);
    at = put(at, (unsigned)message->kind << 6 | (unsigned)message->from << 3 | flight->to);
    at = put(at, (unsigned)message->origin << 5 | digest.position);
    if (has_message_delay(packer->config))
        at = put(at, flight->is_late ? LATE : flight->ticks_left);
    if (has_slow_hops(packer->config))
        at = put(at, digest.age_units);

    return message->kind == MESSAGE_ACKNOWLEDGEMENT ? at : put_content(packer, at, message, digest);
}

size_t pack_state(const struct explore_state *state, uint8_t out[PACK_BYTES_MAX]) {
    const struct explore_config *config = state->config;
    struct packer scanned = { .state = state, .config = config };
    REQUIRE(config->unit_us == EXPLORE_UNIT_US);

    if (state->has_overflowed)
        return 0;

    find_term_range(&scanned);
    const struct packer packer = scanned;
    if (packer.highest - packer.shift > config->max_term_spread)
        return 0;

    uint8_t *at = put(out, state->inflight_count);
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (config->bound[i] > 0)
            at = put(at, state->faults_left[i]);
    }

    for (int i = 0; has_cuts(config) && i < config->cluster.node_count; i++)
        at = put(at, state->blocked[i].bits);

    if (config->cluster.policy == QUORUM_ACTIVE) {
        const struct membership_manager *active = &state->active_list;
        const bool changed = active->changed_us != TIME_DISTANT_PAST;
        at = put(at, active->members.bits);
        at = put_remaining(
            at, changed ? active->changed_us + active->change_delay_us - state->now_us : 0);
        at = put(at, active->pending_count);

        for (int i = 0; i < active->pending_count; i++) {
            at = put(at, active->pending[i].node | (active->pending[i].is_join ? JOINS : 0u));
            at = put_remaining(at, active->pending[i].ready_us - state->now_us);
        }
    }

    /* Grants are a set, so sort them. */
    const struct grants *grants = &state->grants;
    at = put(at, grants->count);
    const uint8_t *first = at;

    for (int i = 0; i < grants->count; i++) {
        const unsigned byte =
            packed_term(&packer, grants->items[i].term) << 4 | grants->items[i].node;
        uint8_t *place = at++;
        for (; place > first && place[-1] > byte; place--)
            *place = place[-1];
        *place = (uint8_t)byte;
    }

    at = put(at, packed_term(&packer, grants->highest_term) << 4 |
                     (grants->highest_node & NIBBLE_NONE));
    at = put(at, packer.is_fence_relevant ? packed_term(&packer, state->fence.highest_token) : 0);

    for (int i = 0; i < config->cluster.node_count; i++)
        at = put_node(&packer, at, &state->node[i]);
    for (int i = 0; i < state->inflight_count; i++)
        at = put_inflight(&packer, at, &state->inflight[i]);
    ENSURE(at - out <= PACK_BYTES_MAX);
    return (size_t)(at - out);
}

/* ---- unpacking: the same fields in the same order ---- */

struct unpacker {
    const struct explore_config *config;
    const uint8_t *at, *end;
    int64_t now_us; /* on the cluster's clock and on every node's */
};

static unsigned get(struct unpacker *unpacker) {
    REQUIRE(unpacker->at < unpacker->end);
    return *unpacker->at++;
}

static int64_t get_deadline(struct unpacker *unpacker) {
    return unpacker->now_us + (int64_t)get(unpacker) * EXPLORE_UNIT_US;
}

static uint8_t unpack_node_id(unsigned byte) {
    return (byte & 15) == NIBBLE_NONE ? NODE_NONE : byte & 15;
}

static void get_content(struct unpacker *unpacker, struct message *message) {
    if (message->kind == MESSAGE_RESIGNATION) {
        message->term = get(unpacker);
        return;
    }

    message->votes.bits = (uint16_t)get(unpacker);
    if (message->kind == MESSAGE_PRE_VOTE)
        return;

    const unsigned terms = get(unpacker);
    message->term = terms >> 4;
    message->needed_term = terms & 15;
    /* The packed value is the time remaining of a lease that starts when the heartbeat was sent. */
    message->sent_us = get_deadline(unpacker) - unpacker->config->cluster.timers.lease_us;
}

/* Reads a node.  Remaining times become deadlines, and its pending hops are numbered from 1. */
static void get_node(struct unpacker *unpacker, struct explore_node *node, uint8_t node_id) {
    const struct cluster_config *config = &unpacker->config->cluster;
    struct elect *elect = &node->elect;
    const unsigned flags = get(unpacker), vote = get(unpacker);
    const int64_t vote_until_us = get_deadline(unpacker);
    /* pending_hops[] comes last in a node.  It is not cleared: only the hops in use are written. */
    memset(node, 0, offsetof(struct explore_node, elect.pending_hops));
    node->status = (enum explore_node_status)(flags & 3);
    node->has_pending_write = (flags & HAS_PENDING_WRITE) != 0;
    node->clock =
        (struct node_clock){ .cluster_us = unpacker->now_us, .local_us = unpacker->now_us };
    if (unpacker->config->has_drift)
        node->clock.drift_ppm = (flags & FAST_CLOCK) != 0 ? DRIFT_PPM : -DRIFT_PPM;

    elect->id = node_id;
    elect->hard_state = (struct hard_state){ .term = vote >> 4, .voted_for = unpack_node_id(vote) };
    elect->lease_until_us = TIME_DISTANT_PAST;
    elect->candidate_since_us = TIME_DISTANT_PAST;
    elect->next_heartbeat_us = TIME_DISTANT_PAST;
    elect->last_pre_vote_us = TIME_DISTANT_PAST;
    elect->vote_until_us = TIME_DISTANT_PAST;
    if ((flags & HAS_PRE_VOTE) != 0) { /* backdate it so that the wait ends at the deadline */
        /* elect_pre_vote_deadline_us() adds a fixed wait to last_pre_vote_us, as long as
         * vote_until_us is still TIME_DISTANT_PAST.  So with 0 it returns that wait. */
        elect->last_pre_vote_us = 0;
        elect->last_pre_vote_us =
            get_deadline(unpacker) - elect_pre_vote_deadline_us(elect, config);
    }

    if (vote_until_us > unpacker->now_us)
        elect->vote_until_us = vote_until_us;
    if (node->status == EXPLORE_NODE_DOWN)
        return;

    const unsigned responses = get(unpacker);
    elect->collected_votes.bits = responses & (RESIGNED - 1);
    elect->resigned = (responses & RESIGNED) != 0;
    elect->role = (enum role)(flags >> ROLE_SHIFT & 3);
    elect->is_following = (flags & FOLLOWS) != 0;
    if (node->has_pending_write)
        node->write_term = get(unpacker);

    const unsigned hops = get(unpacker);
    elect->pending_hop_count = hops & 15;
    /* New hops get numbers above those of the pending hops. */
    elect->last_hop = elect->pending_hop_count;
    elect->backoff_exponent = (uint8_t)(hops >> 4);

    if (elect->role != ROLE_FOLLOWER) {
        elect->next_heartbeat_us = get_deadline(unpacker) - heartbeat_horizon_us(config);
        node->voters.bits = (uint16_t)get(unpacker);
    }

    if (elect->role == ROLE_CANDIDATE) {
        elect->candidate_since_us = get_deadline(unpacker) - config->timers.lease_us;
    } else if (elect->role == ROLE_LEADER) {
        /* When a leader became a candidate no longer matters, so it was not packed. */
        elect->candidate_since_us = unpacker->now_us;
        elect->lease_until_us = get_deadline(unpacker);
        elect->lease_term = get(unpacker);
        if (config->policy == QUORUM_ACTIVE)
            node->members.bits = (uint16_t)get(unpacker);
    }

    for (uint32_t i = 0; i < elect->pending_hop_count; i++) {
        const unsigned packed_ids = get(unpacker);
        struct pending_hop *hop = &elect->pending_hops[i];
        *hop = (struct pending_hop){ .to = packed_ids & 7, .deadline_us = get_deadline(unpacker) };
        hop->message.kind = (enum message_kind)(packed_ids >> 6);
        hop->message.from = node_id;
        hop->message.origin = packed_ids >> 3 & 7;
        hop->message.hop = i + 1;
        get_content(unpacker, &hop->message);
    }
}

static void get_inflight(struct unpacker *unpacker, struct inflight_message *flight) {
    const unsigned packed_link = get(unpacker), packed_ids = get(unpacker);
    const unsigned ticks_left = has_message_delay(unpacker->config) ? get(unpacker) : 0;
    const int64_t age_us = has_slow_hops(unpacker->config) ? get(unpacker) * EXPLORE_UNIT_US : 0;
    struct message *message = &flight->message;
    *flight = (struct inflight_message){ .to = packed_link & 7,
                                         .ticks_left = ticks_left & (LATE - 1),
                                         .is_late = ticks_left == LATE };
    message->kind = (enum message_kind)(packed_link >> 6);
    message->from = packed_link >> 3 & 7;
    message->origin = (uint8_t)(packed_ids >> 5);
    message->direct = (packed_ids & 31) == POSITION_DIRECT;
    message->hop = message->direct ? 0 : packed_ids & 31;
    message->hop_sent_us = unpacker->now_us - age_us;
    if (message->kind != MESSAGE_ACKNOWLEDGEMENT)
        get_content(unpacker, message);
}

void unpack_state(const uint8_t *data, size_t bytes, const struct explore_config *config,
                  struct explore_state *out) {
    /* All clocks are set to UNPACK_AT_TICKS, so that times in the past are still positive. */
    struct unpacker unpacker = { config, data, data + bytes, UNPACK_AT_TICKS * config->tick_us };
    /* inflight[] and node[] come last in a state.  Only the elements in use are written. */
    memset(out, 0, offsetof(struct explore_state, inflight));
    out->config = config;
    out->now_us = unpacker.now_us;
    out->inflight_count = (uint8_t)get(&unpacker);

    for (int i = 0; i < BOUND_COUNT; i++) {
        if (config->bound[i] > 0)
            out->faults_left[i] = (uint8_t)get(&unpacker);
    }

    for (int i = 0; has_cuts(config) && i < config->cluster.node_count; i++)
        out->blocked[i].bits = (uint16_t)get(&unpacker);

    struct membership_manager *active = &out->active_list;
    membership_init(active, config->cluster.node_count, &config->cluster.timers,
                    config->cluster.broken_rules);
    if (config->cluster.policy == QUORUM_ACTIVE) {
        active->members.bits = (uint16_t)get(&unpacker);
        const int64_t held_us = get_deadline(&unpacker);
        active->changed_us =
            held_us > unpacker.now_us ? held_us - active->change_delay_us : TIME_DISTANT_PAST;
        active->pending_count = (uint8_t)get(&unpacker);

        for (int i = 0; i < active->pending_count; i++) {
            const unsigned change = get(&unpacker);
            active->pending[i] = (struct membership_change){ .node = change & (JOINS - 1),
                                                             .is_join = (change & JOINS) != 0,
                                                             .ready_us = get_deadline(&unpacker) };
        }
    }

    struct grants *grants = &out->grants;
    grants->count = (uint8_t)get(&unpacker);
    for (int i = 0; i < grants->count; i++) {
        const unsigned grant = get(&unpacker);
        grants->items[i].term = grant >> 4;
        grants->items[i].node = grant & 15;
    }

    const unsigned highest = get(&unpacker);
    grants->highest_term = highest >> 4;
    grants->highest_node = unpack_node_id(highest);
    /* The active list has its own copy of the highest term granted, which is packed only once. */
    membership_record_grant(active, grants->highest_term);
    out->fence.highest_token = get(&unpacker);

    for (uint8_t i = 0; i < config->cluster.node_count; i++)
        get_node(&unpacker, &out->node[i], i);
    for (int i = 0; i < out->inflight_count; i++)
        get_inflight(&unpacker, &out->inflight[i]);
    ENSURE(unpacker.at == unpacker.end);
}
