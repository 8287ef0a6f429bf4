/* A round goes once through the items.  The next begins when all runs that it wants have ended. */
#include "harness/random_faults/shrinker.h"

#include <string.h>

#include "core/base/require.h"

enum { FEW_ITEMS = 5 }; /* among so few, blocks save no runs */

static int count_items(struct item_set set) {
    int count = 0;
    for (int i = 0; i < ITEM_WORDS; i++)
        count += __builtin_popcountll(set.bits[i]);
    return count;
}

bool shrinker_wants(const struct shrinker *self, struct item_set part) {
    for (int i = 0; i < ITEM_WORDS; i++) {
        if ((part.bits[i] & ~self->best.bits[i]) != 0)
            return false;
    }

    return count_items(part) < count_items(self->best) &&
           (count_items(part) > 0 || self->task.tries_empty);
}

bool shrinker_is_done(const struct shrinker *self) {
    return self->runs_due > self->task.tries;
}

/* Returns the record of a part.  A new one takes the place of the oldest. */
static struct played_part *record_of(struct shrinker *self, struct item_set part) {
    for (int i = 0; i < self->part_count && i < SHRINKER_PARTS_MAX; i++) {
        if (memcmp(&self->played[i].part, &part, sizeof part) == 0)
            return &self->played[i];
    }

    struct played_part *added = &self->played[self->part_count++ % SHRINKER_PARTS_MAX];
    *added = (struct played_part){ .part = part };
    return added;
}

static bool awaits_result(const struct shrinker *self) {
    for (int i = 0; i < SHRINKER_PARTS_MAX; i++) {
        const struct played_part *played = &self->played[i];
        if (played->ended < played->begun && shrinker_wants(self, played->part))
            return true;
    }

    return false;
}

/* ---- rounds ---- */

/* The positions of a round are the items, and two more for the whole guess and the empty part. */
static bool is_round_over(const struct shrinker *self) {
    return self->position >= self->task.count + (self->block == 0 ? 2 : 0);
}

/* Returns the guess, then each of its items from the last, and then the empty part. */
static struct item_set guess_at(const struct shrinker *self, int position) {
    const int item = self->task.count - position;
    struct item_set part = { { 0 } };
    if (item < 0)
        return part;
    if (position == 0 || !items_have(self->task.guess, item))
        return self->task.guess;

    items_flip(&part, item);
    return part;
}

/* Returns the part at *position, and moves that on. */
static struct item_set take_part(const struct shrinker *self, int *position) {
    if (self->block == 0)
        return guess_at(self, (*position)++);

    struct item_set part = self->best;
    for (int left = self->block; left > 0 && *position < self->task.count; ++*position) {
        if (items_have(part, *position)) {
            items_flip(&part, *position);
            left--;
        }
    }

    return part;
}

static void begin_round(struct shrinker *self) {
    const int count = count_items(self->best);

    /* Often an item can go only once another has gone, as a repair after its fault. */
    if (self->block == 1)
        self->runs_due += !self->has_shrunk;
    else if (count <= FEW_ITEMS)
        self->block = 1;
    else
        self->block = (self->block == 0 || self->block > count ? count : self->block) / 2;

    self->position = 0;
    self->has_shrunk = false;
}

/* Moves on to a part that needs a run, or as far as the results allow. */
static void advance(struct shrinker *self) {
    while (!shrinker_is_done(self)) {
        if (is_round_over(self)) {
            if (awaits_result(self))
                return;
            begin_round(self);
            continue;
        }

        int position = self->position;
        const struct item_set part = take_part(self, &position);
        if (shrinker_wants(self, part) && record_of(self, part)->begun < self->runs_due)
            return;
        self->position = position;
    }
}

void shrinker_begin(struct shrinker *self, struct shrink_task task) {
    REQUIRE(task.count <= ITEMS_MAX && task.tries > 0);

    *self = (struct shrinker){ .task = task, .runs_due = 1 };
    for (int i = 0; i < task.count; i++)
        items_flip(&self->best, i);
    advance(self);
}

bool shrinker_next(struct shrinker *self, struct item_set *part) {
    if (shrinker_is_done(self) || is_round_over(self))
        return false;

    *part = take_part(self, &self->position);
    record_of(self, *part)->begun++;
    advance(self);
    return true;
}

bool shrinker_result(struct shrinker *self, struct item_set part, bool has_failed) {
    const bool is_best = has_failed && shrinker_wants(self, part);
    record_of(self, part)->ended++;
    if (is_best) {
        self->best = part;
        self->has_shrunk = true;
        self->runs_due = 1;
    }

    advance(self);
    return is_best;
}
