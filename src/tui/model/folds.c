/* Folds the long quiet periods of log files, so that the timeline has space for the incidents.
 *
 * A mark is an event that the timeline shows.  A fold is a period without marks.  Real time is
 * that of the logs; shown time is the position on the timeline, where every fold takes
 * FOLD_SHOWN_US however long it really was.
 *
 * A fold covers [from_us, to_us) of real time, and begins at shown_us on the timeline.  It keeps
 * FOLD_MARGIN_US away from the marks on both sides.  `open` says that the last fold still grows,
 * and mark_us is the time of the last mark. */
#include "tui/model/folds.h"

#include <stdlib.h>

#include "base/time.h"

/* Notes that time has advanced to t_us.  A fold opens once there has been no mark for
 * FOLD_QUIET_US, and grows until the next mark.  `marked` says that there is one at t_us. */
void folds_reach(struct folds *self, int64_t t_us, bool marked) {
    const bool opens = !self->open && t_us - self->mark_us > FOLD_QUIET_US;
    /* Without memory the period stays unfolded, and no_memory tells of that. */
    if (opens && self->count == self->capacity) {
        struct fold *more = realloc(self->fold, (2 * self->capacity + 16) * sizeof *more);
        self->no_memory |= more == NULL;
        if (more != NULL) {
            self->fold = more;
            self->capacity = 2 * self->capacity + 16;
        }
    }

    if (opens && self->count < self->capacity) {
        const int64_t from_us = self->mark_us + FOLD_MARGIN_US;
        self->fold[self->count] = (struct fold){ from_us, from_us, folds_shown_us(self, from_us) };
        self->count++;
        self->open = true;
    }

    if (self->open) {
        struct fold *last = &self->fold[self->count - 1];
        last->to_us = time_max(last->to_us, t_us - FOLD_MARGIN_US);
    }

    if (!marked)
        return;

    self->open = false;
    self->mark_us = t_us;
}

/* Returns the last fold that begins at or before `us`, or NULL.  `us` is shown time if `shown`
 * is true, and else real time. */
const struct fold *folds_before(const struct folds *self, int64_t us, bool shown) {
    size_t low = 0, high = self->count;
    while (low < high) {
        const size_t half = low + (high - low) / 2;
        if ((shown ? self->fold[half].shown_us : self->fold[half].from_us) <= us)
            low = half + 1;
        else
            high = half;
    }

    return low > 0 ? &self->fold[low - 1] : NULL;
}

/* Returns how many real microseconds one shown microsecond stands for in this fold, rounded up. */
static int64_t scale_of(const struct fold *fold) {
    return (fold->to_us - fold->from_us) / FOLD_SHOWN_US + 1;
}

/* Converts a real time to shown time. */
int64_t folds_shown_us(const struct folds *self, int64_t t_us) {
    const struct fold *fold = folds_before(self, t_us, false);
    if (fold == NULL)
        return t_us;
    if (t_us >= fold->to_us)
        return fold->shown_us + FOLD_SHOWN_US + (t_us - fold->to_us);
    return fold->shown_us + (t_us - fold->from_us) / scale_of(fold);
}

/* Converts a shown time to the first real time that is shown there or later. */
int64_t folds_real_us(const struct folds *self, int64_t shown_us) {
    const struct fold *fold = folds_before(self, shown_us, true);
    if (fold == NULL)
        return shown_us;

    const int64_t into_us = shown_us - fold->shown_us;
    if (into_us >= FOLD_SHOWN_US)
        return time_plus(fold->to_us, into_us - FOLD_SHOWN_US);
    return time_min(fold->from_us + into_us * scale_of(fold), fold->to_us);
}

/* Returns the last fold that overlaps [from_us, to_us) of shown time, or NULL. */
const struct fold *folds_within(const struct folds *self, int64_t from_us, int64_t to_us) {
    /* The search is for the last real microsecond before to_us, which is excluded. */
    const struct fold *fold = folds_before(self, folds_real_us(self, to_us) - 1, false);
    return fold != NULL && fold->shown_us + FOLD_SHOWN_US > from_us ? fold : NULL;
}
