/* Finds the part of a failing schedule that matters, when runs are slow and do not always repeat.
 *
 * It hands out several parts (see schedule_part()) to be played side by side, and takes their
 * results in any order.  It first guesses that the last episode, or one fault of it, is enough.
 * Then it leaves out one fault at a time, and believes that one is needed only after two runs.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/schedule.h"

enum { SCHEDULE_PARTS = 1 << SCHEDULE_FAULTS_MAX };

struct schedule_shrinker {
    unsigned best; /* the smallest part that has failed */

    /* The rest is private. */
    unsigned episode;
    bool tries_empty;
    uint8_t begun[SCHEDULE_PARTS], ended[SCHEDULE_PARTS]; /* the runs of each part */
};

/* Begins with a schedule that has failed.  tries_empty: it may also fail without any fault. */
void shrinker_begin(struct schedule_shrinker *self, const struct schedule *failed,
                    bool tries_empty);
/* Hands out a part to play.  False: there is none, at least until the next result. */
bool shrinker_next(struct schedule_shrinker *self, unsigned *part);
/* Takes the result of a part that was handed out.  Returns true if that is the best one now. */
bool shrinker_result(struct schedule_shrinker *self, unsigned part, bool has_failed);

/* Can this part still become the best?  If not, its run may be dropped without a result. */
bool shrinker_wants(const struct schedule_shrinker *self, unsigned part);
/* Is each fault of the best part known to be needed? */
bool shrinker_is_done(const struct schedule_shrinker *self);
