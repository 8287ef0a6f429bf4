/* Delta debugging in rounds.  A round passes once over the items, and ends when all its useful runs
 * have ended. */
#include "harness/random_faults/shrinker.h"

#include <string.h>

#include "core/base/require.h"

enum { FEW_ITEMS = 5 }; /* with this few, blocks save no runs */

static int count_items(struct item_set set) {
    int count = 0;
    for (int i = 0; i < ITEM_WORDS; i++)
        count += __builtin_popcountll(set.bits[i]);
    return count;
}

bool shrinker_can_improve(const struct shrinker *self, struct item_set subset) {
    for (int i = 0; i < ITEM_WORDS; i++) {
        if ((subset.bits[i] & ~self->best.bits[i]) != 0)
            return false;
    }

    return count_items(subset) < count_items(self->best) &&
           (count_items(subset) > 0 || self->task.tries_empty);
}

bool shrinker_is_done(const struct shrinker *self) {
    return self->runs_required > self->task.passes_required;
}

/* Returns the record of a subset.  A new record replaces the oldest. */
static struct shrink_candidate *find_or_add_candidate(struct shrinker *self,
                                                      struct item_set subset) {
    for (int i = 0; i < self->candidate_count && i < SHRINKER_CANDIDATES_MAX; i++) {
        if (memcmp(&self->candidates[i].subset, &subset, sizeof subset) == 0)
            return &self->candidates[i];
    }

    struct shrink_candidate *added =
        &self->candidates[self->candidate_count++ % SHRINKER_CANDIDATES_MAX];
    *added = (struct shrink_candidate){ .subset = subset };
    return added;
}

static bool awaits_result(const struct shrinker *self) {
    for (int i = 0; i < SHRINKER_CANDIDATES_MAX; i++) {
        const struct shrink_candidate *candidate = &self->candidates[i];
        if (candidate->runs_ended < candidate->runs_started &&
            shrinker_can_improve(self, candidate->subset))
            return true;
    }

    return false;
}

/* ---- rounds ---- */

/* A round has one position per item; the first has two more, for the whole guess and the empty
 * set. */
static bool is_round_over(const struct shrinker *self) {
    return self->position >= self->task.item_count + (self->block_size == 0 ? 2 : 0);
}

/* Returns the guess, then each of its items from the last, and then the empty set. */
static struct item_set guess_at(const struct shrinker *self, int position) {
    const int item = self->task.item_count - position;
    struct item_set subset = {};
    if (item < 0)
        return subset;
    if (position == 0 || !item_set_has(self->task.guess, item))
        return self->task.guess;

    item_set_toggle(&subset, item);
    return subset;
}

/* Returns the subset at *position, and advances *position. */
static struct item_set next_subset(const struct shrinker *self, int *position) {
    if (self->block_size == 0)
        return guess_at(self, (*position)++);

    struct item_set subset = self->best;
    for (int left = self->block_size; left > 0 && *position < self->task.item_count; ++*position) {
        if (item_set_has(subset, *position)) {
            item_set_toggle(&subset, *position);
            left--;
        }
    }

    return subset;
}

static void begin_round(struct shrinker *self) {
    const int count = count_items(self->best);

    /* An item often becomes removable only after another, such as a repair after its fault. */
    if (self->block_size == 1)
        self->runs_required += !self->has_shrunk;
    else if (count <= FEW_ITEMS)
        self->block_size = 1;
    else
        self->block_size =
            (self->block_size == 0 || self->block_size > count ? count : self->block_size) / 2;

    self->position = 0;
    self->has_shrunk = false;
}

/* Advances to a subset that needs a run, or as far as the results allow. */
static void advance(struct shrinker *self) {
    while (!shrinker_is_done(self)) {
        if (is_round_over(self)) {
            if (awaits_result(self))
                return;
            begin_round(self);
            continue;
        }

        int position = self->position;
        const struct item_set subset = next_subset(self, &position);
        if (shrinker_can_improve(self, subset) &&
            find_or_add_candidate(self, subset)->runs_started < self->runs_required)
            return;
        self->position = position;
    }
}

void shrinker_init(struct shrinker *self, struct shrink_task task) {
    REQUIRE(task.item_count <= ITEMS_MAX && task.passes_required > 0);

    *self = (struct shrinker){ .task = task, .runs_required = 1 };
    for (int i = 0; i < task.item_count; i++)
        item_set_toggle(&self->best, i);
    advance(self);
}

bool shrinker_next(struct shrinker *self, struct item_set *subset) {
    if (shrinker_is_done(self) || is_round_over(self))
        return false;

    *subset = next_subset(self, &self->position);
    find_or_add_candidate(self, *subset)->runs_started++;
    advance(self);
    return true;
}

bool shrinker_report(struct shrinker *self, struct item_set subset, bool has_failed) {
    const bool is_best = has_failed && shrinker_can_improve(self, subset);
    find_or_add_candidate(self, subset)->runs_ended++;
    if (is_best) {
        self->best = subset;
        self->has_shrunk = true;
        self->runs_required = 1;
    }

    advance(self);
    return is_best;
}
