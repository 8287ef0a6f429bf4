/* explore.h - model checking: every behaviour of a small ring under a bounded number of faults.
 *
 * There is one breadth-first search (search_run) and two models for it: the built-in election
 * (explore_run, here) and other people's programs (program_check_run, in program.h). */
#pragma once

#include "judge.h"
#include "ring.h"

/* ==== What to explore.
 *
 * A state holds how many faults of each kind are left.  Reviving a node, waking a stalled one and
 * healing links cost nothing, and need never happen. */

/* symbol, name (option, JSON key), default, help */
#define BOUNDS(X)                                                                                  \
    X(KILLS, "kills", 1, "crashes; killed nodes may be revived at any time")                       \
    X(STALLS, "stalls", 0, "freezes, also between a leader's test of its lease and its write")     \
    X(LOSSES, "losses", 0, "messages lost, acknowledgements too")                                  \
    X(DUPLICATES, "duplicates", 0, "messages delivered twice")                                     \
    X(LATE, "late", 0, "messages held back for any time, overtaken by later ones")                 \
    X(PARTITIONS, "partitions", 0, "splits of the ring into two groups")                           \
    X(CUTS, "cuts", 0, "cuts of one direction of one link")                                        \
    X(RESIGNS, "resigns", 0, "leaders that hand over")

enum bound {
#define X(symbol, name, count, help) BOUND_##symbol,
    BOUNDS(X)
#undef X
    BOUND_COUNT
};
extern const char *const bound_names[BOUND_COUNT];

enum {
    BOUND_MAX = 15, /* four bits in a state, as for terms */
    EXPLORE_TERMS_MAX = 14,
    CHANNEL_MAX = 15,
    DELAY_TICKS_MAX = 3,
    EXPLORE_NODES_MAX = 5,
    EXPLORE_UNIT_US = 12, /* small, yet times on fast and slow clocks come out even */
};

/* Ways to explore fewer states with the same verdict; explore/reduce.c explains them. */
enum reduction {
    REDUCE_ACKS,
    REDUCE_DEAD_ACKS,
    REDUCE_DEAD_TOKENS,
    REDUCE_SAFE_HOPS,
    REDUCE_JUMP,
    REDUCE_TERMS,
    REDUCE_HOPS,
    REDUCE_ORDER,
    REDUCE_CUTS,
    REDUCTION_COUNT,
    REDUCE_ALL = (1 << REDUCTION_COUNT) - 1
};
extern const char *const reduction_names[REDUCTION_COUNT];

struct explore_config {
    struct elect_config elect;  /* for programs only `nodes` counts */
    uint8_t bound[BOUND_COUNT]; /* 0..BOUND_MAX */
    uint8_t channel;            /* messages kept for a stalled node, or on a program's link */
    uint8_t terms;       /* how far apart terms may get; for programs the highest, 0: derive it */
    uint32_t properties; /* a bit per enum property to judge */

    /* The built-in election only. */
    struct explore_ticks {
        uint8_t hop, hop_timeout, heartbeat, lease, promise, stand;
    } ticks;             /* the timers asked for; 0: derive (a hop: within its tick) */
    int64_t unit_us;     /* the smallest time that matters */
    int64_t tick_us;     /* one unit, or five with drifting clocks */
    bool drift;          /* each clock runs a fifth fast or slow, in every combination */
    bool any;            /* start from arbitrary local states */
    bool between_ticks;  /* nodes and links fail and recover only when nothing is due */
    bool intact;         /* derived: votes count, no rule is broken, and promises cover leases */
    bool liveness;       /* judge L1 */
    uint16_t reductions; /* a bit per enum reduction */

    /* Programs only. */
    uint32_t first_pass; /* after so many states, message sets are tried; 0: never */
    bool whole_answers;  /* no crash in the middle of an answer */
    bool symmetry;       /* explore one of all states that differ only in node names */
};

/* ==== The search: breadth first, level by level, on several threads.
 *
 * No violation is nearer to a start state than the one it finds.  States are byte strings, and
 * only their 64-bit fingerprints are kept.  With more than one job, runs may differ in which of
 * several shortest paths they find. */

enum { SEARCH_JOBS_MAX = 64 };
#define STATE_NONE UINT32_MAX

enum search_limit { LIMIT_NONE, LIMIT_STATES, LIMIT_MEMORY, LIMIT_INTERRUPT };

struct search_stats {
    uint64_t states, transitions;
    uint64_t expanded, judged; /* states whose moves were made; and those that L1 has judged */
    uint64_t beyond_terms;     /* moves not followed because a term got too high */
    uint64_t no_room;          /* messages that did not fit into a state */
    uint32_t depth;            /* of the last level begun: all paths so long have been judged */
    size_t bytes;              /* peak memory */
    enum search_limit limit;   /* what ended the search early */
    uint32_t violation;        /* the best rank that the model reported, or 0 */
    uint32_t violating;        /* the number of the state that has the violating move */
};

struct search_limits {
    int jobs; /* threads, 1..SEARCH_JOBS_MAX */
    uint64_t states_max;
    size_t memory_max;                                  /* bytes */
    bool (*interrupted)(void);                          /* polled by every thread; may be NULL */
    void (*progress)(const struct search_stats *stats); /* on the calling thread; may be NULL */
};

/* One transition. */
struct successor {
    uint16_t bytes; /* of the new state; 0: the move is counted but not followed */
    bool fault;     /* this and the next three are for explore/search_liveness.c */
    uint8_t ticks, flags, bound_ticks;
    uint32_t parent; /* this and the next are set by the search */
    uint64_t fingerprint;
};

/* A model appends to this: it writes a state at states + used, then calls successors_add(). */
struct successors {
    struct successor *next;
    uint8_t *states; /* back to back */
    size_t count, used;
    uint64_t beyond_terms, no_room; /* as in search_stats */
    uint32_t violation; /* 0: no move violates anything; else a rank, the lowest being reported */
};

static inline void successors_add(struct successors *self, struct successor next) {
    self->next[self->count++] = next;
    self->used += next.bytes;
}

enum expansion {
    EXPANDED,
    EXPAND_ALONE, /* undo this, and try again when no other thread runs */
    EXPAND_ABORT, /* end the search; the model knows why */
};

struct model {
    void *context;
    uint32_t starts;                  /* how many start states there are */
    size_t successors_max, bytes_max; /* of one state */
    uint64_t parallel_min;            /* a level with fewer states is left to one thread */
    bool finish_level;                /* after a violation, in case there is a better one */
    bool keep_edges;                  /* for explore/search_liveness.c */
    const size_t *bytes;              /* the model's own memory; may be NULL */

    void (*start)(void *context, uint32_t index, struct successors *out);
    /* Adds all successors of a state, and judges the moves.  alone: no other thread runs. */
    enum expansion (*expand)(void *context, const uint8_t *state, size_t bytes, bool alone,
                             struct successors *out);
    /* Optional: called before threads start on a level.  False ends the search. */
    bool (*prepare)(void *context);
    /* Optional: called once for each state, by any thread.  False: out of memory. */
    bool (*visit)(void *context, const uint8_t *state, uint32_t number, uint32_t depth);
    /* Optional: called on the calling thread as a level begins, while the others are at work.
     * True: it has found a violation in another way, so the search goes on only for a while. */
    bool (*scout)(void *scout_context, const struct search_stats *stats);
    void *scout_context;
};

/* Searches until all states are seen, one is violating, or a limit is reached; memory that runs
 * out is a limit, too.  Returns the visited states for search_path(), or NULL if there is not even
 * memory to begin.  Joins its threads before it returns. */
struct search *search_run(const struct model *model, const struct search_limits *limits,
                          struct search_stats *stats);
void search_close(struct search *self); /* NULL is allowed */

struct search_path {
    uint32_t start, length;
    uint64_t *fingerprint; /* of the state after each step; the caller frees it */
};
/* The shortest path to a state.  False: out of memory. */
bool search_path(const struct search *self, uint32_t state, struct search_path *out);
uint64_t search_fingerprint(const void *state, size_t bytes); /* never 0 */

/* ==== The built-in election as a model. */

/* Completes a config from its ticks, drift and elect.nodes, .policy and .broken.  unit_us is
 * EXPLORE_UNIT_US for a search, or more for readable times in a replay (with drift, a multiple of
 * it).  False: a timer is longer than 250 units. */
bool explore_configure(struct explore_config *self, int64_t unit_us);
/* The number of start states, or UINT64_MAX.  explore_run() needs fewer than 2^32. */
uint64_t explore_starts(const struct explore_config *config);

enum { EXPLORE_PATH_MAX = 4096 };

struct explore_path {
    struct explore_config config; /* explore_shorten() may lower its nodes and bounds */
    struct violation violation;
    uint32_t start;
    int length;
    int loop;                  /* L1: the moves from here on repeat for ever; -1: they do not */
    bool race;                 /* L1: terms rise without end */
    bool walked;               /* found by a random walk: there may be a shorter one */
    uint8_t left[BOUND_COUNT]; /* if so, the faults that it did not use */
    uint8_t move[EXPLORE_PATH_MAX];
};

struct explore_result {
    struct search_stats stats;
    struct explore_liveness {
        bool judged;
        uint64_t leaderless; /* states in which there should be a leader, but is none yet */
        uint64_t no_quorum;  /* in which none is required until another fault happens */
        uint64_t one_way;    /* in which one is required, but not that all acknowledge it */
        uint64_t unsure;     /* from which a path leaves the bounds */
        int ticks_max;       /* the longest recovery */
        int bound_ticks;     /* what L1 allows for it */
    } liveness;
    bool violated;
    struct explore_path path; /* if violated */
};

/* False: out of memory.  Reaching a limit is a result.  Beside a large search there are random
 * walks; limits->progress can see in *out what they have found. */
bool explore_run(const struct explore_config *config, const struct search_limits *limits,
                 struct explore_result *out);
/* Replaces the path by a shorter one to the same property, with fewer faults or nodes, if a few
 * short searches find one. */
void explore_shorten(struct explore_result *result, const struct search_limits *limits);

struct explore_step {
    int number; /* 0: the start; beyond path->length: the loop is being repeated */
    int64_t now_us;
    const char *heading; /* what happens, in words */
    const struct event *event;
    int events;
    bool calm; /* the loop begins after this step; without a loop, it is the last fault */
};
/* Replays a path with all its events.  A loop is repeated beyond any bound on recovery. */
void explore_replay(const struct explore_path *path,
                    void (*step)(void *context, const struct explore_step *step), void *context);
