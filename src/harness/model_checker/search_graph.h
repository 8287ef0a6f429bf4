/* Data structures shared by the search and its liveness check.
 *
 * All memory comes in blocks of BLOCK_BYTES, which are carved from huge pages.  Blocks that a queue
 * or the hash table releases are reused.  Pages are freed only at the end, so search.page_count
 * measures the resident memory.
 *
 * A state costs 12 bytes, plus 5 to 7.5 in the hash table.  With model.records_edges it costs 8
 * more, and 5 per fault-free transition if it has several.
 */
#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "harness/model_checker/search.h"

enum {
    BLOCK_BYTES = 1 << 14,
    LIMIT_CHECK_INTERVAL = 1 << 18, /* loop iterations between calls of search_check_limits() */
};

/* Bits of `flags` in struct successor and struct state_liveness. */
enum {
    STATE_LEADERLESS = 1, /* a leader is required and missing */
    /* A link is cut one way: a leader is required, but not that all nodes know it. */
    STATE_ONE_WAY = 2,
    STATE_EXITS_BOUNDS = 4, /* a fault-free transition leads beyond the bounds */
};

/* A fault-free transition. */
struct __attribute__((packed)) edge {
    uint32_t to;
    uint8_t ticks;
};

/* Per-state data for the recovery check. */
struct state_liveness {
    /* If edge_count > 1, edge.to is the index of the first edge in ARRAY_EDGES. */
    struct edge edge;
    uint8_t edge_count, flags, bound_ticks;
};

/* A state on the stack of the liveness check (Tarjan's algorithm). */
struct dfs_frame {
    uint32_t state, caller; /* caller: the stack position of the parent frame, from 1 */
    uint32_t lowlink;       /* the lowest position known to be reachable */
    uint32_t result, next_edge;
};

/* The size of an element of each enum search_array. */
static const uint8_t element_bytes[ARRAY_COUNT] = {
    sizeof(uint64_t), sizeof(uint32_t),    sizeof(struct state_liveness),
    sizeof(uint32_t), sizeof(struct edge), sizeof(struct dfs_frame)
};

/* A queue of states with their numbers. */
struct block_queue {
    struct search_block {
        struct search_block *next;
        uint32_t used_bytes, expanded_bytes;
        uint8_t data[];
    } *first, *last;
};

struct search {
    const struct model *model;
    const struct search_limits *limits;
    uint8_t **block[ARRAY_COUNT]; /* each array's blocks; points into pointers[] */
    uint32_t slot_count, number_mask;
    uint32_t initial_number_end;   /* initial states have numbers below this */
    struct search_worker *workers; /* one per job; the first is the calling thread */
    int thread_count;              /* working on this level */
    uint32_t level_depth;          /* of the states being generated */
    atomic_bool should_stop;
    atomic_bool needs_resize; /* the table must grow before any thread continues */
    uint8_t padding[64]; /* avoids false sharing between the read-only and the written members */

    pthread_mutex_t lock; /* guards the members below */
    struct search_stats stats;
    uint64_t states_max; /* the state limit, lowered once model.simulate finds a violation */
    uint32_t reserved[ARRAY_COUNT]; /* elements reserved by workers */
    uint32_t block_count[ARRAY_COUNT];
    uint32_t page_count, pages_max;
    struct block_queue level; /* blocks of the current level that no worker has taken yet */
    struct block_queue free_blocks;
    uint8_t *pointers[]; /* to pages_max huge pages, then to the blocks of the arrays */
};

/* Returns the address of an array element.  The array must have grown that far. */
static inline void *search_at(const struct search *self, enum search_array array, uint32_t index) {
    const uint32_t element_size = element_bytes[array], per_block = BLOCK_BYTES / element_size;
    return self->block[array][index / per_block] + (size_t)(index % per_block) * element_size;
}

/* Returns the fingerprint of a state, or 0 if its number is unused. */
static inline uint64_t fingerprint_of(const struct search *self, uint32_t state) {
    return *(const uint64_t *)search_at(self, ARRAY_FINGERPRINTS, state);
}
