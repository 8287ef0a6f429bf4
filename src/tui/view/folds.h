/* tui/view/folds.h - long quiet in a recording of logs, folded away.
 *
 * Where no mark comes for long, all but a margin on either side is a fold.  On the timeline each
 * fold takes the same short time, however long it is: that is "shown" time.  All zero, nothing is
 * folded, and both times are the same.  Microseconds.
 */
#ifndef TUI_VIEW_FOLDS_H
#define TUI_VIEW_FOLDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { FOLD_QUIET_US = 90000000, FOLD_MARGIN_US = 5000000, FOLD_SHOWN_US = 10000000 };

struct fold {
    int64_t from_us, to_us;
    int64_t shown_us; /* of from_us */
};

struct folds {
    struct fold *fold; /* owned; oldest first */
    size_t count, capacity;
    bool open;       /* the last one lasts until the end, and goes on growing */
    bool no_memory;  /* some quiet time is not folded for lack of it */
    int64_t mark_us; /* of the last mark */
};

/* Time has come to t_us; it never goes back.  Without memory nothing more is folded. */
void folds_reach(struct folds *self, int64_t t_us, bool marked);
void folds_close(struct folds *self);

int64_t folds_shown_us(const struct folds *self, int64_t t_us);
/* The first time that is shown there or later. */
int64_t folds_real_us(const struct folds *self, int64_t shown_us);
/* The last one that begins by t_us; NULL: none does. */
const struct fold *folds_before(const struct folds *self, int64_t t_us);

#endif
