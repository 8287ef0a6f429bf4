/* What to explore: the size of the ring, its timers in ticks, and the bounds on faults.
 *
 * A state holds how many faults of each kind are left.  Reviving a node, resuming a paused one and
 * healing links cost nothing, and need never happen. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/election/config.h"
#include "core/trace/property.h"

/* symbol, name of its option, default, help */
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

#define ELECTION_TRIES 2     /* of each program: the default bound on terms allows so many */
#define EXPLORE_TERMS_MAX 14 /* also the default for the built-in election */
enum {
    BOUND_MAX = 15, /* four bits in a state, as for terms */
    CHANNEL_MAX = 15,
    DELAY_TICKS_MAX = 3,
    EXPLORE_NODES_MAX = 5,
    EXPLORE_UNTIL_MAX_MS = 65000, /* a state of programs has 16 bits for a time */
    EXPLORE_UNIT_US = 12,         /* small, yet times on fast and slow clocks come out even */
};

/* A bit for each property that can be asked of programs. */
enum {
    PROGRAM_CHECK_PROPERTIES = 1 << PROPERTY_ELECTION_SAFETY | 1 << PROPERTY_SINGLE_LEADER |
                               1 << PROPERTY_VOTE_AND_TERM | 1 << PROPERTY_KNOWN_LEADER |
                               1 << PROPERTY_RECOVERY
};

/* Techniques that explore fewer states with the same verdict; harness/model_checker/reduce.c
 * explains them.
 */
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
    struct elect_config elect;  /* for programs only `nodes` counts */
    uint8_t bound[BOUND_COUNT]; /* 0..BOUND_MAX */
    uint8_t channel;            /* messages kept for a paused node, or on a program's link */
    union {
        uint8_t term_spread;  /* the built-in election: how far apart terms may get */
        uint8_t highest_term; /* programs: higher terms are not followed; 0: derive it */
    };
    uint32_t properties; /* a bit per enum property to judge */

    /* The built-in election only. */
    struct explore_ticks {
        uint8_t hop, hop_timeout, heartbeat, lease, vote_timeout, pre_vote_interval;
    } ticks;                   /* the timers asked for; 0: derive (a hop: within its tick) */
    int64_t unit_us;           /* the smallest time that matters */
    int64_t tick_us;           /* one unit, or five with drifting clocks */
    bool has_drift;            /* each clock runs a fifth fast or slow, in every combination */
    bool has_arbitrary_start;  /* start from arbitrary local states */
    bool faults_between_ticks; /* nodes and links fail and recover only when nothing is due */
    bool is_safe_config;       /* derived: votes count, no rule is broken, and votes cover leases */
    bool checks_liveness;      /* judge L1 (recovery) */
    uint16_t reductions;       /* a bit per enum reduction */

    /* Programs only. */
    uint32_t first_pass;         /* after so many states, message sets are tried; 0: never */
    bool has_atomic_responses;   /* no crash in the middle of an answer */
    bool uses_symmetry;          /* explore one of all states that differ only in node names */
    const char *const *messages; /* borrowed: JSON bodies to `tell` nodes */
    uint8_t message_count;
    uint8_t max_injections; /* how many of them may be told on a path: 0..BOUND_MAX */
    bool has_late_bound; /* with a clock: bound[BOUND_LATE] was asked for, so random runs keep to it
                          */
    uint16_t until_ms;   /* with a clock: later times are not explored; 0: derive it */
};

/* Has the user asked for this property? */
static inline bool explore_checks_property(const struct explore_config *self,
                                           enum property property) {
    return (self->properties >> property & 1) != 0;
}

struct elect;

/* Completes a config from its ticks, drift and elect.nodes, .policy and .broken.  unit_us is
 * EXPLORE_UNIT_US for a search, or more for readable times in a replay (with drift, a multiple of
 * it).  Returns false if a timer exceeds 250 units, or a hop DELAY_TICKS_MAX ticks. */
bool explore_configure(struct explore_config *self, int64_t unit_us);

/* The number of start states, or UINT64_MAX.  explore_run() needs fewer than 2^32. */
uint64_t explore_initial_state_count(const struct explore_config *config);

/* Takes the next digit of a start index, and puts a node that has just started into that state. */
void explore_set_arbitrary_state(const struct explore_config *config, uint64_t *index,
                                 struct elect *elect);
