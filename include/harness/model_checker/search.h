/* Parallel breadth-first search of a state space.
 *
 * States are byte strings, of which only 64-bit fingerprints are stored, as in TLC.  A level is the
 * set of states at one depth.  A counterexample has minimal length, but with more than one thread
 * it may differ between searches.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum { SEARCH_JOBS_MAX = 64 };
#define STATE_NONE UINT32_MAX

enum search_limit { LIMIT_NONE, LIMIT_STATES, LIMIT_MEMORY, LIMIT_INTERRUPT };

struct search_stats {
    uint64_t states, transitions;
    uint64_t liveness_checked_states;
    uint64_t beyond_term_bound; /* transitions skipped because of the term bound */
    uint64_t overflows;         /* messages that did not fit into a state */
    uint32_t depth;             /* all paths of this length have been checked */
    size_t peak_memory_bytes;
    enum search_limit limit_reached;
    /* The lowest successors.violation_rank, or 0 if there was no violation. */
    uint32_t violation_rank;
    uint32_t violating_state; /* number of the state with the violating transition */
};

struct search_limits {
    int jobs; /* threads, 1..SEARCH_JOBS_MAX */
    uint64_t states_max;
    size_t memory_max_bytes;
    bool (*is_interrupted)(void);                       /* polled by every thread; may be NULL */
    void (*progress)(const struct search_stats *stats); /* on the calling thread; may be NULL */
};

static inline bool search_is_interrupted(const struct search_limits *limits) {
    return limits->is_interrupted != NULL && limits->is_interrupted();
}

/* One transition. */
struct successor {
    uint16_t bytes; /* size of the new state; 0: count the transition but do not explore it */
    /* is_fault, ticks, flags and bound_ticks are inputs of the liveness check
     * (search_liveness.h). */
    bool is_fault;
    uint8_t ticks, flags, bound_ticks;
    uint32_t parent; /* `parent` and `fingerprint` are set by the search */
    uint64_t fingerprint;
};

/* Output buffer of a model, which writes a state at states + used_bytes and then calls
 * successors_add(). */
struct successors {
    struct successor *items;
    uint8_t *states; /* back to back */
    size_t count, used_bytes;
    uint64_t beyond_term_bound, overflows; /* as in search_stats */
    /* 0 if no invariant is violated.  Among violations at one depth, the lowest rank is
     * reported. */
    uint32_t violation_rank;
};

/* Appends a successor whose state the model has already written at states + used_bytes. */
static inline void successors_add(struct successors *self, struct successor next) {
    self->items[self->count++] = next;
    self->used_bytes += next.bytes;
}

enum expand_result {
    EXPANDED,
    EXPAND_RETRY_EXCLUSIVE, /* discard the successors and retry on a single thread */
    EXPAND_ABORT,           /* end the search; the model records the reason */
};

/* A state space, given as callbacks: its initial states and its next-state relation. */
struct model {
    void *context;
    uint32_t initial_state_count;
    size_t successors_max, state_bytes_max; /* per state */
    uint64_t parallel_min_states;           /* smaller levels are expanded by one thread */
    bool finishes_level;        /* finish the level after a violation, to find the lowest rank */
    bool records_edges;         /* record the fault-free transitions for the liveness check */
    const size_t *memory_bytes; /* memory used by the model; may be NULL */

    void (*initial_state)(void *context, uint32_t index, struct successors *out);
    /* Adds all successors of a state and checks the invariants.  is_exclusive is true if no other
     * thread is running. */
    enum expand_result (*expand)(void *context, const uint8_t *state, size_t bytes,
                                 bool is_exclusive, struct successors *out);
    /* Optional.  Called before threads start on a level.  Returns false to end the search. */
    bool (*prepare)(void *context);
    /* Optional.  Called once for each distinct state, by any thread. */
    void (*visit)(void *context, const uint8_t *state, uint32_t number, uint32_t depth);
    /* Optional.  Looks for violations by random walks, like TLC's simulation mode.  Runs on the
     * calling thread at the start of each level, while the workers run.  Returns true if it found a
     * violation; the search then looks briefly for a shorter counterexample. */
    bool (*simulate)(void *simulate_context, const struct search_stats *stats);
    void *simulate_context;
};

/* Searches until all states are visited, a violation is found, or a limit is reached.  The
 * memory limit is also reached if the system has no more pages for the states.  Returns the visited
 * states for search_build_path().  Joins its threads before it returns. */
struct search *search_run(const struct model *model, const struct search_limits *limits,
                          struct search_stats *stats);

/* Frees what search_run() returned. */
void search_close(struct search *self);

struct search_path {
    uint32_t initial_index, length;
    uint64_t *fingerprints; /* of the state after each step; the caller frees it */
};

/* Finds the shortest path from an initial state to state number `state`. */
void search_build_path(const struct search *self, uint32_t state, struct search_path *out);

/* Returns the 64-bit hash that identifies a state.  It is never 0. */
uint64_t search_fingerprint(const void *state, size_t bytes);

/* ---- for passes over a finished search, such as harness/model_checker/search_liveness.c ---- */

/* The arrays of a search; harness/model_checker/search_graph.h has the types of their elements. */
enum search_array {
    /* Indexed by state number.  The elements of an unused number are zero. */
    ARRAY_FINGERPRINTS,
    ARRAY_PARENTS, /* for an initial state: its index */
    ARRAY_LIVENESS,
    /* The hash table: open addressing, at most 80% full.  A slot is 0, or a state's number + 1 with
     * fingerprint bits in the unused high bits. */
    ARRAY_SLOTS,
    ARRAY_EDGES,
    ARRAY_FRAMES,
    ARRAY_COUNT
};

/* Extends an array with zeros to at least `count` elements.  Returns false if a limit is reached.
 * The caller must hold self->lock or be the only running thread. */
bool search_grow_array(struct search *self, enum search_array array, uint32_t count);

/* Checks for an interrupt and for the memory limit.  Returns false once any limit is reached.  The
 * caller must hold self->lock or be the only running thread. */
bool search_check_limits(struct search *self);
