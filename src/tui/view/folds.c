#include "tui/view/folds.h"

#include <stdlib.h>

static bool make_room(struct folds *self) {
    if (self->count < self->capacity) return true;
    const size_t capacity = self->capacity == 0 ? 16 : 2 * self->capacity;
    struct fold *fold = realloc(self->fold, capacity * sizeof *fold);
    self->no_memory |= fold == NULL;
    if (fold == NULL) return false;
    self->fold = fold;
    self->capacity = capacity;
    return true;
}

void folds_reach(struct folds *self, int64_t t_us, bool marked) {
    if (!self->open && t_us - self->mark_us > FOLD_QUIET_US && make_room(self)) {
        const int64_t from_us = self->mark_us + FOLD_MARGIN_US;
        self->fold[self->count] = (struct fold){ from_us, from_us, folds_shown_us(self, from_us) };
        self->count++;
        self->open = true;
    }
    if (self->open && t_us - FOLD_MARGIN_US > self->fold[self->count - 1].to_us)
        self->fold[self->count - 1].to_us = t_us - FOLD_MARGIN_US;
    if (!marked) return;
    self->open = false;
    self->mark_us = t_us;
}

void folds_close(struct folds *self) {
    free(self->fold);
    *self = (struct folds){ 0 };
}

static const struct fold *last_by(const struct folds *self, int64_t us, bool shown) {
    size_t low = 0, high = self->count;
    while (low < high) {
        const size_t half = low + (high - low) / 2;
        if ((shown ? self->fold[half].shown_us : self->fold[half].from_us) <= us) low = half + 1;
        else high = half;
    }
    return low > 0 ? &self->fold[low - 1] : NULL;
}

const struct fold *folds_before(const struct folds *self, int64_t t_us) {
    return last_by(self, t_us, false);
}

/* Real microseconds to a shown one, rounded up. */
static int64_t scale_of(const struct fold *fold) {
    return (fold->to_us - fold->from_us) / FOLD_SHOWN_US + 1;
}

int64_t folds_shown_us(const struct folds *self, int64_t t_us) {
    const struct fold *fold = folds_before(self, t_us);
    if (fold == NULL) return t_us;
    if (t_us >= fold->to_us) return fold->shown_us + FOLD_SHOWN_US + (t_us - fold->to_us);
    return fold->shown_us + (t_us - fold->from_us) / scale_of(fold);
}

int64_t folds_real_us(const struct folds *self, int64_t shown_us) {
    const struct fold *fold = last_by(self, shown_us, true);
    if (fold == NULL) return shown_us;
    const int64_t in_us = shown_us - fold->shown_us;
    if (in_us >= FOLD_SHOWN_US) {
        const int64_t after_us = in_us - FOLD_SHOWN_US;
        return after_us < INT64_MAX - fold->to_us ? fold->to_us + after_us : INT64_MAX;
    }
    const int64_t t_us = fold->from_us + in_us * scale_of(fold);
    return t_us < fold->to_us ? t_us : fold->to_us;
}
