/* Finds the items that a failure needs, such as faults, commands or nodes, by delta debugging
 * (Zeller and Hildebrandt, IEEE TSE 28(2), 2002).
 *
 * It hands out parts of them, which may be played side by side, and takes the results in any order.
 * It first tries the caller's guess, and each item of that alone.  Then it leaves out ever smaller
 * blocks, the first items first, and at last single items until none can go. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum { ITEM_WORDS = 3, ITEMS_MAX = 64 * ITEM_WORDS, SHRINKER_CANDIDATES_MAX = 64 };

struct item_set {
    uint64_t bits[ITEM_WORDS];
};

static inline bool item_set_has(struct item_set self, int item) {
    return (self.bits[item / 64] >> item % 64 & 1) != 0;
}
static inline void item_set_flip(struct item_set *self, int item) {
    self->bits[item / 64] ^= UINT64_C(1) << item % 64;
}

struct shrink_task {
    int count;             /* of the items, with all of which a run has failed */
    struct item_set guess; /* these may well be enough */
    int tries;             /* an item is needed if so many runs pass without it */
    bool tries_empty;      /* it may also fail without any */
};

struct shrinker {
    struct item_set best; /* the smallest part that has failed */

    /* The rest is private. */
    struct shrink_task task;
    int block_size;    /* so many items are left out at a time in this round; 0: it guesses */
    int runs_required; /* of each part, by the end of this round */
    int position;      /* of the round's next part */
    bool has_shrunk;   /* in this round */
    int candidate_count;
    struct shrink_candidate {
        struct item_set subset;
        int started, ended;
    } candidates[SHRINKER_CANDIDATES_MAX]; /* the latest; no more may be played at once */
};

void shrinker_init(struct shrinker *self, struct shrink_task task);
/* Hands out a part to play.  False: there is none, at least until the next result. */
bool shrinker_next(struct shrinker *self, struct item_set *subset);
/* Takes the result of a part that was handed out.  Returns true if that is the best one now. */
bool shrinker_report(struct shrinker *self, struct item_set subset, bool has_failed);

/* Can this part still become the best?  If not, its run may be dropped without a result. */
bool shrinker_can_improve(const struct shrinker *self, struct item_set subset);
/* Is each item of the best part known to be needed? */
bool shrinker_is_done(const struct shrinker *self);
