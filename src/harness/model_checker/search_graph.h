/* The memory of a search, which the search and its liveness check share.
 *
 * All memory comes in blocks of one size, which are cut from huge pages and freed only at the end.
 * So what a queue or the table no longer needs serves the next array, nothing is ever held twice,
 * and the pages that are counted are the pages that are resident.
 *
 * A state costs 12 bytes, and 5 to 7.5 in the table.  With records_edges it costs 8 more, and 5 for
 * each fault-free move if it has several. */
#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "harness/model_checker/search.h"

enum {
    BLOCK_BYTES = 1 << 14,
    POLL_STEPS = 1 << 18, /* of a long loop, between two calls of search_poll() */
};

/* Bits of `flags` in a successor and in its facts. */
enum {
    STATE_LEADERLESS = 1,   /* a leader is required and missing */
    STATE_ONE_WAY = 2,      /* one is required, but with a link cut one way not all must know it */
    STATE_EXITS_BOUNDS = 4, /* a fault-free move leads beyond the bounds */
};

/* A fault-free move. */
struct __attribute__((packed)) edge {
    uint32_t to;
    uint8_t ticks;
};

/* What the check of L1 (recovery) needs to know of a state. */
struct state_liveness {
    struct edge edge; /* if there are several, `to` is the index of the first in ARRAY_EDGES */
    uint8_t edge_count, flags, bound_ticks;
};

/* A state on the stack of the liveness check. */
struct dfs_frame {
    uint32_t state, caller;     /* caller: a place on the stack; they count from 1 */
    uint32_t lowlink;           /* the lowest place that is known to be reachable from it */
    uint32_t result, next_edge; /* so far; the next one to follow */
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
        uint32_t used, done; /* bytes written, and expanded */
        uint8_t data[];
    } * first, *last;
};

struct search {
    const struct model *model;
    const struct search_limits *limits;
    uint8_t **block[ARRAY_COUNT]; /* of each array; they lie in `pointers` */
    uint32_t slots, number_mask;
    uint32_t initial_numbers;     /* those below are of start states */
    struct search_worker *worker; /* one per job; the first is the calling thread */
    int threads;                  /* that work on this level */
    uint32_t level_depth;         /* of the states that are being found */
    atomic_bool stop;
    atomic_bool needs_resize; /* the table must grow before any thread goes on */
    uint8_t padding[64];      /* what all threads read shares no cache line with what they write */

    pthread_mutex_t lock; /* guards the rest */
    struct search_stats stats;
    uint64_t states_max;               /* the limit, or less after the scout's success */
    uint32_t reserved[ARRAY_COUNT];    /* elements that workers have taken */
    uint32_t block_count[ARRAY_COUNT]; /* that it has */
    uint32_t pages, pages_max;
    struct block_queue level; /* not yet taken by a worker */
    struct block_queue spare;
    uint8_t *pointers[]; /* to pages_max huge pages, then to the blocks of the arrays */
};

/* The address of an element of an array, which must have grown that far. */
static inline void *search_at(const struct search *self, enum search_array array, uint32_t index) {
    const uint32_t element_size = element_bytes[array], per_block = BLOCK_BYTES / element_size;
    return self->block[array][index / per_block] + (size_t)(index % per_block) * element_size;
}

/* The fingerprint of the state with this number; 0 if the number is unused. */
static inline uint64_t fingerprint_of(const struct search *self, uint32_t state) {
    return *(const uint64_t *)search_at(self, ARRAY_FINGERPRINTS, state);
}
