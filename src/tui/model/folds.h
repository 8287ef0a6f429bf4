/* Long quiet periods of logs, which the timeline compresses and playback skips. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* In logs, a long time without a mark is folded: but for a margin on each side it takes
 * FOLD_SHOWN_US of "shown" time on the timeline.  Zeroed, shown time is real time. */
enum { FOLD_QUIET_US = 90000000, FOLD_MARGIN_US = 5000000, FOLD_SHOWN_US = 10000000 };

struct fold {
    int64_t from_us, to_us;
    int64_t shown_us; /* of from_us */
};

struct folds {
    struct fold *fold; /* from malloc; oldest first */
    size_t count, capacity;
    bool open;       /* the last one still grows */
    bool no_memory;  /* some quiet time could not be folded */
    int64_t mark_us; /* of the last mark */
};

/* Notes that time has advanced to t_us; `marked` says that the timeline has a mark there. */
void folds_reach(struct folds *self, int64_t t_us, bool marked);
/* The last fold that begins by this real or shown time; NULL: none. */
const struct fold *folds_before(const struct folds *self, int64_t us, bool shown);
/* Converts a real time to shown time. */
int64_t folds_shown_us(const struct folds *self, int64_t t_us);
/* Converts a shown time to the first real time that is shown there or later. */
int64_t folds_real_us(const struct folds *self, int64_t shown_us);
/* A fold that overlaps [from_us, to_us) of shown time; NULL: none. */
const struct fold *folds_within(const struct folds *self, int64_t from_us, int64_t to_us);
