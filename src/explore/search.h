/* explore/search.h - what the search and its liveness check share. */
#pragma once

#include <pthread.h>
#include <stdatomic.h>

#include "explore.h"

enum {
    BLOCK_BYTES = 1 << 16,
    CHUNK_ENTRIES = 1 << 17, /* allocated at a time: one huge page */
    CHUNKS_MAX = 1 << 15,    /* 2^32 states */
};

/* Bits of `flags` in a successor and an entry. */
enum {
    STATE_START = 1,      /* its parent is the index of a start state */
    STATE_LEADERLESS = 2, /* a leader is required and missing */
    STATE_AGREED = 4,     /* a leader is required and there */
    STATE_ONE_WAY = 8,    /* with either: a link is cut one way, so not all must acknowledge it */
    STATE_LEAVES = 16,    /* a fault-free move leads beyond the bounds */
};

/* A visited state.  Most of the memory goes into these.  A number may stay unused: all zero. */
struct visited {
    uint64_t fingerprint;
    uint32_t parent;
    uint8_t flags, bound_ticks;
};

/* A fault-free move. */
struct __attribute__((packed)) edge {
    uint32_t from, to;
    uint8_t ticks;
};

/* A queue of records: states with their numbers, or edges. */
struct blocks {
    struct block {
        struct block *next;
        uint32_t used, done; /* bytes written, and expanded */
        uint8_t at[BLOCK_BYTES];
    } * first, *last;
};

struct search {
    const struct model *model;
    const struct search_limits *limits;
    /* Open addressing, at most 80 % full: the low half of the fingerprint << 32 | number + 1. */
    _Atomic uint64_t *slot;
    uint64_t slots;
    struct worker *worker; /* one per job; the first is the calling thread */
    int threads;           /* that work on this level */
    uint32_t level_depth;  /* of the states that are being found */
    atomic_bool stop;
    atomic_bool crowded; /* the table must grow before any thread goes on */
    struct visited *_Atomic chunk[CHUNKS_MAX];

    pthread_mutex_t lock; /* guards the rest */
    struct search_stats stats;
    size_t bytes;        /* allocated now */
    uint32_t numbers;    /* handed out to workers */
    struct blocks level; /* not yet taken by a worker */
    struct blocks spare;
    struct blocks edges; /* of all workers, once the search has ended */
};

static inline struct visited *search_state(const struct search *self, uint32_t number) {
    struct visited *chunk =
        atomic_load_explicit(&self->chunk[number / CHUNK_ENTRIES], memory_order_acquire);
    return &chunk[number % CHUNK_ENTRIES];
}

/* How L1 fails. */
struct livelock {
    enum {
        LIVELOCK_NONE,
        LIVELOCK_SLOW,       /* recovery takes longer than its bound */
        LIVELOCK_RACE,       /* a fault-free path leaves the bounds */
        LIVELOCK_LEADERLESS, /* a cycle through a state without a leader */
        LIVELOCK_UNSTABLE,   /* a cycle after which agreement can still be lost */
    } kind;
    struct search_path path; /* the caller frees its fingerprints, whatever the kind */
    uint32_t calm;           /* the steps from here on are fault-free */
    int loop;                /* those from here on repeat; -1: none */
};

/* Judges L1 after a complete search with keep_edges.  races: leaving the bounds is a livelock.
 * Without enough memory it judges nothing and sets self->stats.limit. */
void search_liveness(struct search *self, bool races, struct explore_liveness *stats,
                     struct livelock *out);
