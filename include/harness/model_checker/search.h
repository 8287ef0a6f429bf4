/* The search: breadth first, level by level, on several threads.
 *
 * No violation is nearer to a start state than the one it finds.  States are byte strings, and
 * only their 64-bit fingerprints are kept.  With more than one job, runs may differ in which of
 * several shortest paths they find. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { SEARCH_JOBS_MAX = 64 };
#define STATE_NONE UINT32_MAX

enum search_limit { LIMIT_NONE, LIMIT_STATES, LIMIT_MEMORY, LIMIT_INTERRUPT };

struct search_stats {
    uint64_t states, transitions;
    uint64_t liveness_checked;  /* states that have been judged for liveness */
    uint64_t beyond_term_bound; /* moves not followed because a term got too high */
    uint64_t overflows;         /* messages that did not fit into a state */
    uint32_t depth;             /* of the last level begun: all paths so long have been judged */
    size_t bytes;               /* peak memory */
    enum search_limit limit;    /* what ended the search early */
    uint32_t violation_rank;    /* the best rank that the model reported, or 0 */
    uint32_t violating_state;   /* the number of the state that has the violating move */
};

struct search_limits {
    int jobs; /* threads, 1..SEARCH_JOBS_MAX */
    uint64_t states_max;
    size_t memory_max_bytes;                            /* bytes */
    bool (*interrupted)(void);                          /* polled by every thread; may be NULL */
    void (*progress)(const struct search_stats *stats); /* on the calling thread; may be NULL */
};

static inline bool search_is_interrupted(const struct search_limits *limits) {
    return limits->interrupted != NULL && limits->interrupted();
}

/* One transition. */
struct successor {
    uint16_t bytes; /* of the new state; 0: the move is counted but not followed */
    bool is_fault;  /* this and the next three are for harness/model_checker/search_liveness.c */
    uint8_t ticks, flags, bound_ticks;
    uint32_t parent; /* this and the next are set by the search */
    uint64_t fingerprint;
};

/* A model appends to this: it writes a state at states + used, then calls successors_add(). */
struct successors {
    struct successor *next;
    uint8_t *states; /* back to back */
    size_t count, used;
    uint64_t beyond_term_bound, overflows; /* as in search_stats */
    uint32_t
        violation_rank; /* 0: no move violates anything; else a rank, the lowest being reported */
};

/* Appends a successor whose state the model has already written at states + used. */
static inline void successors_add(struct successors *self, struct successor next) {
    self->next[self->count++] = next;
    self->used += next.bytes;
}

enum expansion {
    EXPANDED,
    EXPAND_RETRY_EXCLUSIVE, /* undo this, and try again when no other thread runs */
    EXPAND_ABORT,           /* end the search; the model knows why */
};

struct model {
    void *context;
    uint32_t initial_state_count;     /* how many start states there are */
    size_t successors_max, bytes_max; /* of one state */
    uint64_t parallel_min;            /* a level with fewer states is left to one thread */
    bool finish_level;                /* after a violation, in case there is a better one */
    bool records_edges;               /* for harness/model_checker/search_liveness.c */
    const size_t *bytes;              /* the model's own memory; may be NULL */

    void (*initial_state)(void *context, uint32_t index, struct successors *out);
    /* Adds all successors of a state, and judges the moves.  alone: no other thread runs. */
    enum expansion (*expand)(void *context, const uint8_t *state, size_t bytes, bool is_exclusive,
                             struct successors *out);
    /* Optional: called before threads start on a level.  False ends the search. */
    bool (*prepare)(void *context);
    /* Optional: called once for each state, by any thread.  False: out of memory. */
    bool (*visit)(void *context, const uint8_t *state, uint32_t number, uint32_t depth);
    /* Optional: called on the calling thread as a level begins, while the others are at work.
     * True: it has found a violation in another way, so the search goes on only for a while. */
    bool (*simulate)(void *scout_context, const struct search_stats *stats);
    void *simulate_context;
};

/* Searches until all states are seen, one is violating, or a limit is reached; memory that runs
 * out is a limit, too.  Returns the visited states for search_path(), or NULL if there is not even
 * memory to begin.  Joins its threads before it returns. */
struct search *search_run(const struct model *model, const struct search_limits *limits,
                          struct search_stats *stats);

/* Frees what search_run() returned.  NULL is allowed. */
void search_close(struct search *self);

struct search_path {
    uint32_t start, length;
    uint64_t *fingerprint; /* of the state after each step; the caller frees it */
};

/* Finds the shortest path from a start state to the state with this number.  Returns false if
 * memory runs out. */
bool search_path(const struct search *self, uint32_t state, struct search_path *out);

/* The 64-bit hash by which the search knows a state.  It is never 0. */
uint64_t search_fingerprint(const void *state, size_t bytes);

/* ---- for passes over a finished search, such as harness/model_checker/search_liveness.c ---- */

/* The arrays of a search; harness/model_checker/search_graph.h has the types of their elements. */
enum search_array {
    /* By a state's number.  A number may stay unused: then all is zero. */
    ARRAY_FINGERPRINTS,
    ARRAY_PARENTS, /* of a start state: its index */
    ARRAY_LIVENESS,
    /* The table: open addressing, at most 80 % full.  A slot is 0, or a state's number + 1, with
     * the fingerprint's own bits in those that no number needs. */
    ARRAY_SLOTS,
    ARRAY_EDGES,
    ARRAY_FRAMES,
    ARRAY_COUNT
};

/* Extends an array with zeros to at least `count` elements.  Returns false at a limit.  Requires
 * the lock, or that no other thread runs. */
bool search_grow(struct search *self, enum search_array array, uint32_t count);

/* Checks for an interrupt and for the limit on memory.  Returns false once any limit is reached.
 * Requires the lock, or that no other thread runs. */
bool search_poll(struct search *self);
