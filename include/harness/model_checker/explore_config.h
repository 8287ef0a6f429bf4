/* Model checker configuration: the number of nodes, the timers, and the bounds on faults.
 *
 * The checker explores either the built-in election or a node program (a program that speaks the
 * JSON node protocol).  For the built-in election, time advances in discrete ticks.
 *
 * Each fault uses up one of its bound.  Reviving a node, resuming a node and healing links are not
 * bounded, and a behavior need not contain them.
 */
#pragma once

#include <stdint.h>

#include "core/election/cluster_config.h"
#include "core/trace/property.h"

/* symbol, setting name, default, help */
#define BOUNDS(X)                                                                                  \
    X(KILLS, "kills", 1, "nodes that are killed; they may be revived at any time")                 \
    X(PAUSES, "pauses", 0,                                                                         \
      "nodes that pause, even a leader between checking its lease and writing")                    \
    X(LOSSES, "losses", 0, "messages or acknowledgements that are lost")                           \
    X(DUPLICATES, "duplicates", 0, "messages that are delivered twice")                            \
    X(LATE, "late", 0, "messages that are delayed indefinitely and reordered")                     \
    X(PARTITIONS, "partitions", 0, "network partitions into two groups")                           \
    X(CUTS, "cuts", 0, "links that are cut in one direction")                                      \
    X(RESIGNS, "resigns", 0, "leaders that resign")

enum bound {
#define X(symbol, name, count, help) BOUND_##symbol,
    BOUNDS(X)
#undef X
    BOUND_COUNT
};
extern const char *const bound_names[BOUND_COUNT];

#define ELECTIONS_PER_NODE 2 /* node programs: determines the default bound on terms */
#define EXPLORE_TERMS_MAX 14 /* also the default for the built-in election */
enum {
    BOUND_MAX = 15, /* four bits in a state, as for terms */
    QUEUE_CAPACITY_MAX = 15,
    DELAY_TICKS_MAX = 3,
    EXPLORE_NODES_MAX = 5,
    EXPLORE_UNTIL_MAX_MS = 65000, /* a node program's state stores times in 16 bits */
    /* Time unit of a search.  It is small, but keeps times on drifting clocks integral. */
    EXPLORE_UNIT_US = 12,
};

/* A bit for each property that can be checked for node programs. */
enum {
    PROGRAM_CHECK_PROPERTIES = 1 << PROPERTY_ELECTION_SAFETY | 1 << PROPERTY_SINGLE_LEADER |
                               1 << PROPERTY_VOTE_AND_TERM | 1 << PROPERTY_KNOWN_LEADER |
                               1 << PROPERTY_RECOVERY
};

/* State space reductions that preserve the verdict; see harness/model_checker/reduce.c. */
enum reduction {
    REDUCE_ACKS,
    REDUCE_UNUSED_ACKS,
    REDUCE_UNUSED_MESSAGES,
    REDUCE_SAFE_HOPS,
    REDUCE_JUMP,
    REDUCE_TERMS,
    REDUCE_HOPS,
    REDUCE_ORDER,
    REDUCE_CUTS,
    REDUCTION_COUNT,
    REDUCE_ALL = (1 << REDUCTION_COUNT) - 1
};

struct explore_config {
    struct cluster_config cluster; /* for node programs, only cluster.node_count is used */
    uint8_t bound[BOUND_COUNT];    /* 0..BOUND_MAX */
    uint8_t queue_capacity; /* in messages: of a paused node, or of a link between node programs */
    union {
        uint8_t max_term_spread; /* built-in election: maximum difference between terms */
        /* Node programs: higher terms are not explored.  0 selects a default. */
        uint8_t highest_term;
    };
    uint32_t properties; /* a bit per enum property to check */

    /* The built-in election only. */
    struct explore_ticks {
        uint8_t hop, hop_timeout, heartbeat, lease, vote_timeout, pre_vote_interval;
        /* Requested timers.  A timer of 0 is derived from the others.  If `hop` is 0, a message
         * arrives in the tick in which it is sent. */
    } ticks;
    int64_t unit_us;                /* time resolution */
    int64_t tick_us;                /* unit_us, or 5 * unit_us with has_drift */
    bool has_drift;                 /* each clock runs 20% fast or slow, in every combination */
    bool has_arbitrary_start;       /* start from arbitrary local states */
    bool faults_only_between_ticks; /* nodes and links fail and recover only when no event is due */
    /* Set by explore_configure(): the policy requires a quorum, no election rule is broken
     * (--break), and the vote timeout covers the lease. */
    bool is_safe_config;
    bool checks_liveness; /* check recovery */
    uint16_t reductions;  /* a bit per enum reduction */

    /* Node programs only.  In timed mode their timers have real durations; in untimed mode a timer
     * may fire at any time. */
    /* Number of states to search before trying the message-set abstraction (messages are never
     * consumed).  0 disables the abstraction. */
    uint32_t first_pass_states;
    bool uses_symmetry;          /* symmetry reduction over node names */
    const char *const *messages; /* borrowed: JSON bodies from --send */
    uint8_t message_count;
    uint8_t max_injections; /* --send messages per path: 0..BOUND_MAX */
    bool has_late_bound;    /* timed mode: the user set bound[BOUND_LATE], so random runs obey it */
    uint16_t until_ms;      /* Timed mode: the time bound.  0 selects a default. */
};

static inline bool explore_checks_property(const struct explore_config *self,
                                           enum property property) {
    return (self->properties >> property & 1) != 0;
}

struct elect;

/* Derives the rest of the config from ticks, has_drift, cluster.node_count, cluster.policy and
 * cluster.broken_rules.  For a search, unit_us is EXPLORE_UNIT_US.  A replay uses a larger value to
 * get readable times; with drift, it must be a multiple of EXPLORE_UNIT_US.  Returns false if a
 * timer exceeds 250 units or ticks.hop > DELAY_TICKS_MAX. */
bool explore_configure(struct explore_config *self, int64_t unit_us);

/* Returns the number of initial states, or UINT64_MAX on overflow.  explore_run() needs fewer than
 * 2^32. */
uint64_t explore_initial_state_count(const struct explore_config *config);

/* Puts the freshly started node `elect` into one of its possible local states. *index numbers an
 * initial state of the cluster, with one digit per node, and the call consumes the lowest digit.
 * If a node had 10 local states, 47 would select state 7 and leave 4 for the next node. */
void explore_set_arbitrary_state(const struct explore_config *config, uint64_t *index,
                                 struct elect *elect);
