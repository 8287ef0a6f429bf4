/* Shrinks a failing set of items, such as faults, commands or nodes, by delta debugging (Zeller and
 * Hildebrandt, IEEE TSE 28(2), 2002).
 *
 * The shrinker yields candidate subsets, which may run in parallel, and accepts their results in
 * any order.  It first tries shrink_task.guess, and each item of the guess alone.  Then it removes
 * progressively smaller blocks, and finally single items until none can be removed.
 */
#pragma once

#include <stdint.h>

enum { ITEM_WORDS = 3, ITEMS_MAX = 64 * ITEM_WORDS, SHRINKER_CANDIDATES_MAX = 64 };

struct item_set {
    uint64_t bits[ITEM_WORDS];
};

static inline bool item_set_has(struct item_set self, int item) {
    return (self.bits[item / 64] >> item % 64 & 1) != 0;
}
static inline void item_set_toggle(struct item_set *self, int item) {
    self->bits[item / 64] ^= UINT64_C(1) << item % 64;
}

struct shrink_task {
    int item_count;        /* in the failing run */
    struct item_set guess; /* a subset that is likely to suffice */
    int passes_required;   /* an item is necessary if this many runs pass without it */
    bool tries_empty;      /* also try the empty set */
};

struct shrinker {
    struct item_set best; /* the smallest failing subset */

    /* The rest is private. */
    struct shrink_task task;
    int block_size;    /* items removed at a time in this round; 0 while trying the guess */
    int runs_required; /* per subset, by the end of this round */
    int position;      /* of the round's next subset */
    bool has_shrunk;   /* in this round */
    int candidate_count;
    struct shrink_candidate {
        struct item_set subset;
        int runs_started, runs_ended;
    } candidates[SHRINKER_CANDIDATES_MAX]; /* the most recent; also limits the parallel runs */
};

void shrinker_init(struct shrinker *self, struct shrink_task task);
/* Stores the next subset to run in *subset.  Returns false if there is none now; shrinker_report()
 * may make more available. */
bool shrinker_next(struct shrinker *self, struct item_set *subset);
/* Records the result of running a subset.  Returns true if the subset becomes self->best. */
bool shrinker_report(struct shrinker *self, struct item_set subset, bool has_failed);

/* Returns true if `subset` can still become self->best.  Otherwise its run may be cancelled without
 * a result. */
bool shrinker_can_improve(const struct shrinker *self, struct item_set subset);
/* Returns true if every item of self->best is known to be necessary. */
bool shrinker_is_done(const struct shrinker *self);
