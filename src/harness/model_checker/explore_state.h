/* The model checker's state of a small ring that runs the built-in election.
 *
 * A state holds each node's struct elect, the messages in flight, the clocks, the active list (the
 * current membership under QUORUM_ACTIVE), the highest fencing token, the remaining fault budget,
 * and the history variables of the invariants.
 *
 * Time is counted in ticks.  Within a tick, all due events happen in any order: a message arrives
 * (up to ticks.hop ticks after it was sent) or a timer fires.  Time advances only when no event is
 * due.  Late messages and the events of a paused node do not hold time back.
 */
#pragma once

#include <stdint.h>
#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "core/base/node.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/network/node_clock.h"

enum {
    INFLIGHT_MAX = 48, /* a transition that needs more is counted, but not explored */
    GRANTS_MAX = 16,
    MOVES_MAX = 255,
    MOVE_EVENTS_MAX = 64,
    PACK_BYTES_MAX = 1024,
    DRIFT_PPM = 200000,
};

enum explore_node_status { EXPLORE_NODE_DOWN, EXPLORE_NODE_UP, EXPLORE_NODE_PAUSED };

struct inflight_message {
    struct message message;
    uint8_t to;
    uint8_t ticks_left; /* until it must arrive */
    bool is_late;       /* may arrive at any time, out of order */
    uint32_t id;        /* for traces; not part of the state */
};

/* History variable: the granted leases that a later lease could still conflict with. */
struct grants {
    uint32_t highest_term; /* explore_state.active_list has a copy, which is not packed */
    /* The node that was granted highest_term, or NODE_NONE if that no longer matters. */
    uint8_t highest_node;
    uint8_t count;
    struct {
        uint32_t term;
        uint8_t node;
    } items[GRANTS_MAX];
};

struct explore_node {
    enum explore_node_status status;
    bool has_pending_write; /* paused before a leader write, which completes on resume */
    uint32_t write_term;
    struct node_set members; /* the active list from which the quorum for its lease was computed */
    struct node_set voters;  /* its voters in the current term; unused for followers */
    struct node_clock clock; /* as read at the state's now_us */
    struct elect elect;      /* while down: a follower with no pending hops */
};

struct explore_state {
    const struct explore_config *config; /* borrowed */
    int64_t now_us;
    uint32_t last_id;
    uint8_t inflight_count;
    bool has_overflowed; /* a capacity was exceeded: the state is invalid */
    uint8_t faults_left[BOUND_COUNT];
    /* blocked[i]: the nodes that node i cannot send to. */
    struct node_set blocked[EXPLORE_NODES_MAX];
    struct fence fence;
    struct membership_manager active_list;
    struct grants grants;
    struct inflight_message inflight[INFLIGHT_MAX];
    struct explore_node node[EXPLORE_NODES_MAX];
};

/* Returns the time on the node's own clock. */
static inline int64_t local_us(const struct explore_state *self, uint8_t node) {
    return self->node[node].clock.local_us;
}

static inline bool has_reduction(const struct explore_config *config, enum reduction reduction) {
    return (config->reductions >> reduction & 1) != 0;
}

/* Returns true if a hop can take longer than its timeout.  If not, the send time of a hop is
 * irrelevant. */
static inline bool has_slow_hops(const struct explore_config *config) {
    return config->ticks.hop > 0 || config->bound[BOUND_LATE] > 0 ||
           config->bound[BOUND_PAUSES] > 0;
}

/* Returns true if the quorum size cannot change. */
static inline bool has_fixed_quorum(const struct explore_config *config) {
    return config->cluster.policy != QUORUM_ACTIVE || config->bound[BOUND_KILLS] == 0;
}

/* Returns false if a broken election rule (--break) lets a node return to an old term.  If terms
 * are monotonic, old terms can be dropped from the state. */
static inline bool has_monotonic_terms(const struct explore_config *config) {
    return !rule_is_broken(config->cluster.broken_rules, RULE_STABLE_STORAGE) &&
           !rule_is_broken(config->cluster.broken_rules, RULE_TERM_ORDER) &&
           !rule_is_broken(config->cluster.broken_rules, RULE_REPLY_TERM);
}

static inline bool is_fault_budget_exhausted(const struct explore_state *self) {
    static const uint8_t none[BOUND_COUNT];
    return memcmp(self->faults_left, none, sizeof none) == 0;
}

/* Returns the faults that can still occur while a message is in flight, as a bit per enum bound. */
static inline unsigned possible_mid_tick_faults(const struct explore_state *self) {
    unsigned bits = 0;
    if (is_fault_budget_exhausted(self))
        return 0;
    for (int i = 0; i < BOUND_COUNT; i++)
        bits |= (unsigned)(self->faults_left[i] > 0) << i;
    if (!self->config->faults_only_between_ticks || self->config->ticks.hop > 0)
        return bits;
    return bits & (1u << BOUND_LOSSES | 1u << BOUND_DUPLICATES | 1u << BOUND_LATE);
}

/* Returns true if no link is cut and exactly one cut remains, so no heal can precede that cut. */
static inline bool has_one_cut_left(const struct explore_state *self) {
    static const struct node_set none[EXPLORE_NODES_MAX];
    return self->faults_left[BOUND_CUTS] == 1 && memcmp(self->blocked, none, sizeof none) == 0;
}

static inline bool has_inflight_message(const struct explore_state *self, uint8_t from,
                                        uint8_t to) {
    for (int i = 0; i < self->inflight_count; i++) {
        if (self->inflight[i].message.from == from && self->inflight[i].to == to)
            return true;
    }
    return false;
}
