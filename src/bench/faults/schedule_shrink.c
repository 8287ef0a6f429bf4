/* A schedule has few parts, so the shrinker counts the runs of each, and derives all else. */
#include "bench/faults/schedule_shrink.h"

#include "bench/faults/schedule.h"
#include "core/base/require.h"

/* A round begins when all runs of the earlier ones have ended. */
enum round { ROUND_GUESS, ROUND_ONE_LESS, ROUND_ONCE_MORE, ROUND_COUNT };

void shrinker_begin(struct schedule_shrinker *self, const struct schedule *failed,
                    bool tries_empty) {
    *self = (struct schedule_shrinker){ .best = schedule_first(failed->count),
                                        .episode = schedule_last_episode(failed),
                                        .tries_empty = tries_empty };
}

bool shrinker_wants(const struct schedule_shrinker *self, unsigned part) {
    return part != self->best && (part & ~self->best) == 0 && (part != 0 || self->tries_empty);
}

/* Returns how many runs a part must have had by the end of a round. */
static int runs_due(const struct schedule_shrinker *self, unsigned part, enum round round) {
    if (!shrinker_wants(self, part))
        return 0;
    if (round == ROUND_GUESS)
        return part == self->episode ||
               ((part & ~self->episode) == 0 && __builtin_popcount(part) <= 1);
    if (__builtin_popcount(self->best & ~part) != 1)
        return 0;

    return round == ROUND_ONE_LESS ? 1 : 2;
}

static enum round current_round(const struct schedule_shrinker *self) {
    for (enum round round = 0; round < ROUND_COUNT; round++) {
        for (unsigned part = 0; part < SCHEDULE_PARTS; part++) {
            if (self->ended[part] < runs_due(self, part, round))
                return round;
        }
    }

    return ROUND_COUNT;
}

bool shrinker_next(struct schedule_shrinker *self, unsigned *part) {
    const enum round round = current_round(self);

    /* Those that keep the latest faults come first. */
    for (unsigned next = SCHEDULE_PARTS; round < ROUND_COUNT && next-- > 0;) {
        if (self->begun[next] < runs_due(self, next, round)) {
            self->begun[next]++;
            *part = next;
            return true;
        }
    }

    return false;
}

bool shrinker_result(struct schedule_shrinker *self, unsigned part, bool has_failed) {
    REQUIRE(part < SCHEDULE_PARTS && self->ended[part] < self->begun[part]);

    self->ended[part]++;
    if (!has_failed || !shrinker_wants(self, part))
        return false;

    self->best = part;
    return true;
}

bool shrinker_is_done(const struct schedule_shrinker *self) {
    return current_round(self) == ROUND_COUNT;
}
