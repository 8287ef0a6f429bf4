/* Model checker configuration: the number of nodes, the timers in ticks, and the bounds on faults.
 *
 * A state holds the remaining budget for each kind of fault.  Reviving or resuming a node and
 * healing links are free, and need never happen.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/election/config.h"
#include "core/trace/property.h"

/* symbol, setting name, default, help */
#define BOUNDS(X)                                                                                  \
    X(KILLS, "kills", 1, "nodes that are killed; they may be revived at any time")                 \
    X(PAUSES, "pauses", 0,                                                                         \
      "nodes that pause, even a leader between checking its lease and writing")                    \
    X(LOSSES, "losses", 0, "messages or acknowledgements that are lost")                           \
    X(DUPLICATES, "duplicates", 0, "messages that are delivered twice")                            \
    X(LATE, "late", 0, "messages that are delayed for any time and overtaken")                     \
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

#define ELECTIONS_PER_NODE 2 /* elections per program that the default term bound allows */
#define EXPLORE_TERMS_MAX 14 /* also the default for the built-in election */
enum {
    BOUND_MAX = 15, /* four bits in a state, as for terms */
    QUEUE_CAPACITY_MAX = 15,
    DELAY_TICKS_MAX = 3,
    EXPLORE_NODES_MAX = 5,
    EXPLORE_UNTIL_MAX_MS = 65000, /* times in a program state have 16 bits */
    EXPLORE_UNIT_US = 12,         /* small, but times on fast and slow clocks stay integers */
};

/* A bit for each property that can be checked for programs. */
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
    struct elect_config elect;  /* for programs, only `nodes` is used */
    uint8_t bound[BOUND_COUNT]; /* 0..BOUND_MAX */
    uint8_t queue_capacity;     /* queue capacity of a paused node or of a program's link */
    union {
        uint8_t max_term_spread; /* built-in election: maximum difference between terms */
        uint8_t highest_term;    /* programs: higher terms are not explored; 0: derive it */
    };
    uint32_t properties; /* a bit per enum property to check */

    /* The built-in election only. */
    struct explore_ticks {
        uint8_t hop, hop_timeout, heartbeat, lease, vote_timeout, pre_vote_interval;
    } ticks;                  /* requested timers; 0: derive (for a hop: within the same tick) */
    int64_t unit_us;          /* time resolution */
    int64_t tick_us;          /* one unit, or five with drifting clocks */
    bool has_drift;           /* each clock runs 20% fast or slow, in every combination */
    bool has_arbitrary_start; /* start from arbitrary local states */
    bool faults_only_between_ticks; /* nodes and links fail and recover only when nothing is due */
    /* Derived: quorums are required, no rule is broken, and votes cover leases. */
    bool is_safe_config;
    bool checks_liveness; /* check recovery */
    uint16_t reductions;  /* a bit per enum reduction */

    /* Programs only. */
    uint32_t first_pass_states;  /* states to search before trying message sets; 0: never */
    bool has_atomic_responses;   /* no crash partway through a response */
    bool uses_symmetry;          /* symmetry reduction over node names */
    const char *const *messages; /* borrowed: JSON bodies from --send */
    uint8_t message_count;
    uint8_t max_injections; /* --send messages per path: 0..BOUND_MAX */
    bool has_late_bound;    /* timed mode: the user set bound[BOUND_LATE], so random runs obey it */
    uint16_t until_ms;      /* timed mode: time bound; 0: derive it */
};

static inline bool explore_checks_property(const struct explore_config *self,
                                           enum property property) {
    return (self->properties >> property & 1) != 0;
}

struct elect;

/* Completes a config from its ticks, drift and elect.nodes, .policy and .broken.  unit_us is
 * EXPLORE_UNIT_US for a search, or more for readable times in a replay (with drift, a multiple of
 * it).  Returns false if a timer exceeds 250 units, or a hop DELAY_TICKS_MAX ticks. */
bool explore_configure(struct explore_config *self, int64_t unit_us);

/* Returns the number of initial states, or UINT64_MAX on overflow.  explore_run() needs fewer than
 * 2^32. */
uint64_t explore_initial_state_count(const struct explore_config *config);

/* Removes the next digit from the initial state's *index, and puts the freshly started node `elect`
 * into the local state that the digit encodes. */
void explore_set_arbitrary_state(const struct explore_config *config, uint64_t *index,
                                 struct elect *elect);
