/* The state of a small ring that runs the built-in election, as the model checker sees it.
 *
 * A state is complete: real struct elects, messages in flight, clocks, the active list, the fence,
 * the faults that are left, and what the judges must remember.
 *
 * Time is counted in ticks.  Within a tick, everything that is due happens in any order: a message
 * arrives (up to ticks.hop ticks after it was sent), a timer fires.  Time passes only when nothing
 * more must happen in this tick.  Only faults break that rule: a late message, a paused node. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "harness/model_checker/config.h"
#include "core/base/node.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/network/node_clock.h"

enum {
    FLIGHTS_MAX = 48, /* a move that needs more is counted, but not followed */
    GRANTS_MAX = 16,
    MOVES_MAX = 255,
    MOVE_EVENTS_MAX = 64,
    PACK_BYTES_MAX = 1024,
    DRIFT_PPM = 200000,
};

enum explore_node_status { EXPLORE_NODE_DOWN, EXPLORE_NODE_UP, EXPLORE_NODE_PAUSED };

/* A message in flight. */
struct flight {
    struct message message;
    uint8_t to;
    uint8_t ticks_left; /* ticks it may still travel */
    bool is_late;       /* held back: may arrive at any time, out of order */
    uint32_t id;        /* for traces; not part of the state */
};

/* The leases granted so far that a later one could still conflict with.  Only the judges use it. */
struct grants {
    uint32_t highest_term; /* the active list has it too, but it is packed only here */
    uint8_t highest_node;  /* NODE_NONE: it no longer matters */
    uint8_t count;
    struct {
        uint32_t term;
        uint8_t node;
    } v[GRANTS_MAX];
};

struct explore_node {
    enum explore_node_status status;
    bool has_pending_write; /* paused amid a leader write, which leaves when it resumes */
    uint32_t write_term;
    struct node_set members; /* the active list that its lease was counted by */
    struct node_set voters;  /* who voted for it in its current term; not of followers */
    struct node_clock clock; /* as read at the state's now_us */
    struct elect elect;      /* while it is down: a follower that waits for nothing */
};

struct explore_state {
    const struct explore_config *config; /* borrowed */
    int64_t now_us;
    uint32_t last_id;
    uint8_t flight_count;
    bool overflow; /* something did not fit: this state must not be used */
    uint8_t faults_left[BOUND_COUNT];
    struct node_set blocked[EXPLORE_NODES_MAX]; /* [from]: the nodes it cannot reach */
    struct fence fence;
    struct membership_manager active;
    struct grants grants;
    struct flight flight[FLIGHTS_MAX];
    struct explore_node node[EXPLORE_NODES_MAX];
};

/* The time on the node's own clock. */
static inline int64_t local_us(const struct explore_state *self, uint8_t node) {
    return self->node[node].clock.local_us;
}

/* Is this reduction switched on? */
static inline bool has_reduction(const struct explore_config *config, enum reduction reduction) {
    return (config->reductions >> reduction & 1) != 0;
}

/* Can a hop take longer than its sender waits?  If not, it does not matter when it was sent. */
static inline bool has_slow_hops(const struct explore_config *config) {
    return config->ticks.hop > 0 || config->bound[BOUND_LATE] > 0 ||
           config->bound[BOUND_PAUSES] > 0;
}

/* Is a quorum always more than half of all nodes, if votes count at all? */
static inline bool has_fixed_quorum(const struct explore_config *config) {
    return config->elect.policy != QUORUM_ACTIVE || config->bound[BOUND_KILLS] == 0;
}

/* Old terms may be forgotten, unless a broken rule lets a node return to one. */
static inline bool terms_only_rise(const struct explore_config *config) {
    return !rule_is_broken(config->elect.broken, RULE_STABLE_STORAGE) &&
           !rule_is_broken(config->elect.broken, RULE_TERM_ORDER) &&
           !rule_is_broken(config->elect.broken, RULE_REPLY_TERM);
}

/* Is no fault left to choose? */
static inline bool faults_are_spent(const struct explore_state *self) {
    static const uint8_t none[BOUND_COUNT];
    return memcmp(self->faults_left, none, sizeof none) == 0;
}

/* The faults that may still begin while a message is under way: a bit per enum bound. */
static inline unsigned possible_mid_tick_faults(const struct explore_state *self) {
    unsigned bits = 0;
    if (faults_are_spent(self))
        return 0;
    for (int i = 0; i < BOUND_COUNT; i++)
        bits |= (unsigned)(self->faults_left[i] > 0) << i;
    if (!self->config->faults_between_ticks || self->config->ticks.hop > 0)
        return bits;
    return bits & (1u << BOUND_LOSSES | 1u << BOUND_DUPLICATES | 1u << BOUND_LATE);
}

/* Is no link cut, and just one cut left?  Then no healing can come before that cut. */
static inline bool has_one_cut_left(const struct explore_state *self) {
    static const struct node_set none[EXPLORE_NODES_MAX];
    return self->faults_left[BOUND_CUTS] == 1 && memcmp(self->blocked, none, sizeof none) == 0;
}

/* Is a message in flight from one node to the other? */
static inline bool has_flight(const struct explore_state *self, uint8_t from, uint8_t to) {
    for (int i = 0; i < self->flight_count; i++) {
        if (self->flight[i].message.from == from && self->flight[i].to == to)
            return true;
    }
    return false;
}
