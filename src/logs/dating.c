/* From the stamps of a line to its time: what they lack is taken from each other, from the lines
 * before, or guessed. */
#include <stdlib.h>

#include "logs/stamp.h"

#define QUARTER_US (900 * US_PER_S) /* zones differ by quarters of an hour */
#define HOUR_US (3600 * US_PER_S)
#define HALF_YEAR_US (183 * US_PER_DAY)
#define ZONE_MAX_US (14 * HOUR_US)
#define NEIGHBOURS_US (5 * US_PER_S) /* two lines this near tell each other's zone */

/* ---- dates ---------------------------------------------------------------------------------- */

static int64_t midnight_us(int year, int month, int day) {
    return calendar_days((struct date){ year, month, day }) * US_PER_DAY;
}

static bool is_leap(int year) {
    return midnight_us(year, 2, 29) < midnight_us(year, 3, 1);
}

static int year_of(int64_t time_us) {
    return calendar_date(time_us).year;
}

static int64_t rounded(int64_t value, int64_t unit) {
    return (value + (value < 0 ? -unit : unit) / 2) / unit * unit;
}

int64_t dating_years_us(int64_t time_us, int64_t near_us) {
    const int year = year_of(time_us);
    const int64_t year_us = 365 * US_PER_DAY + US_PER_DAY / 4;
    const int other = year + (int)(rounded(near_us - time_us, year_us) / year_us);
    const int month = time_us < midnight_us(year, 3, 1) ? 1 : 3;
    return midnight_us(other, month, 1) - midnight_us(year, month, 1);
}

/* ---- one stamp: its wall time, as though that were UTC -------------------------------------- */

static int64_t wall_in(const struct stamp *stamp, int year) {
    return midnight_us(year, stamp->month, stamp->day) + stamp->day_us;
}

/* With what it lacks taken from a time nearby. */
static int64_t wall_near(const struct stamp *stamp, int64_t near_us) {
    if (stamp->year != 0) return wall_in(stamp, stamp->year);
    if (stamp->month == 0) return stamp->day_us + rounded(near_us - stamp->day_us, US_PER_DAY);
    const int year = year_of(near_us);
    const int64_t wall_us = wall_in(stamp, year);
    if (llabs(wall_us - near_us) <= HALF_YEAR_US) return wall_us;
    return wall_in(stamp, wall_us > near_us ? year - 1 : year + 1);
}

static void move(struct dating *self, int64_t by_us, int64_t *moved_us) {
    self->last_us += by_us;
    *moved_us += by_us;
}

/* A guess: near the line before, else the latest that the age of the file allows. */
static int64_t wall_guessed(struct dating *self, const struct stamp *stamp, int64_t *moved_us) {
    const int64_t latest_us = self->written_us + (stamp->month != 0 ? 2 * US_PER_DAY : ZONE_MAX_US);
    if (stamp->month == 0)
        return wall_near(stamp, self->begun ? self->last_us : latest_us - US_PER_DAY / 2);
    int64_t wall_us = wall_near(stamp, self->begun ? self->last_us : latest_us);
    if (self->dated) return wall_us;
    if (!self->begun || llabs(wall_us - self->last_us) > 14 * US_PER_DAY) {
        const int year = year_of(latest_us);
        wall_us = wall_in(stamp, wall_in(stamp, year) > latest_us ? year - 1 : year);
    }
    if (stamp->month != 2 || stamp->day != 29) return wall_us;
    int year = year_of(wall_us);
    while (!is_leap(year)) year--;
    const int64_t years_us = dating_years_us(wall_us, wall_in(stamp, year));
    if (self->begun) move(self, dating_years_us(self->last_us, self->last_us + years_us), moved_us);
    self->written_us += years_us;
    return wall_in(stamp, year);
}

/* ---- the stamps of a line ------------------------------------------------------------------- */

struct moment {
    int64_t wall_us;
    int32_t grain_us;
    bool zoned;
    int32_t zone_s;
};

static int64_t time_of(struct moment moment) {
    return moment.wall_us - moment.zone_s * US_PER_S;
}

/* Gives one of two stamps of a line the zone that makes it agree with the other. */
static void lend_zone(struct moment *to, struct moment from) {
    to->zoned = true;
    to->zone_s = (int32_t)(rounded(to->wall_us - time_of(from), QUARTER_US) / US_PER_S);
}

/* The inner one is nearer to what happened, but the outer one may have parts of a second. */
static struct moment joined(struct moment outer, struct moment inner) {
    if (llabs(time_of(outer) - time_of(inner)) > ZONE_MAX_US + QUARTER_US / 2) return outer;
    if (outer.zoned && !inner.zoned) lend_zone(&inner, outer);
    else if (inner.zoned && !outer.zoned) lend_zone(&outer, inner);
    else if (!outer.zoned && llabs(outer.wall_us - inner.wall_us) > HOUR_US - QUARTER_US / 2)
        inner.wall_us += rounded(outer.wall_us - inner.wall_us, QUARTER_US);
    const int64_t later_us = time_of(outer) - time_of(inner);
    const bool refines = inner.grain_us == US_PER_S && later_us >= 0 && later_us < US_PER_S;
    return refines ? outer : inner;
}

/* The wall time of the stamp that tells most of the date, the outermost of these. */
static int64_t anchor_of(struct dating *self, const struct stamp *stamps, int count,
                         const struct stamp **best, int64_t *moved_us) {
    *best = stamps;
    for (int i = 1; i < count; i++) {
        if (stamps[i].year != 0 ? (*best)->year == 0 : stamps[i].month != 0 && (*best)->month == 0)
            *best = &stamps[i];
    }
    if ((*best)->year == 0) return wall_guessed(self, *best, moved_us);
    const int64_t wall_us = wall_in(*best, (*best)->year);
    if (self->begun && !self->has_days)
        move(self, rounded(wall_us - self->last_us, US_PER_DAY), moved_us);
    else if (self->begun && !self->dated)
        move(self, dating_years_us(self->last_us, wall_us), moved_us);
    self->dated = true;
    return wall_us;
}

/* ---- lines with and without a zone in one log ----------------------------------------------- */

/* Stamps without a zone are of that of the others, unless two neighbours tell of another. */
static void learn_bare_zone(struct dating *self, int64_t bare_us, int64_t utc_us) {
    const int64_t zone_us = rounded(bare_us - utc_us, QUARTER_US);
    if (self->knows_bare || llabs(zone_us) > ZONE_MAX_US ||
        llabs(bare_us - utc_us - zone_us) > NEIGHBOURS_US)
        return;
    self->knows_bare = true;
    self->bare_zone_s = (int32_t)(zone_us / US_PER_S);
}

static int64_t in_one_zone(struct dating *self, struct moment moment, struct moment outermost,
                           int64_t *moved_us) {
    if (!moment.zoned) {
        if (self->last_zoned) learn_bare_zone(self, moment.wall_us, self->last_us);
        return moment.wall_us - self->bare_zone_s * US_PER_S;
    }
    const int64_t last_wall_us = self->last_us + self->bare_zone_s * US_PER_S;
    if (!self->knows_bare) self->bare_zone_s = moment.zone_s;
    if (!outermost.zoned) learn_bare_zone(self, outermost.wall_us, time_of(moment));
    if (self->begun && !self->last_zoned) learn_bare_zone(self, last_wall_us, time_of(moment));
    if (self->begun && !self->zoned) move(self, -self->bare_zone_s * US_PER_S, moved_us);
    self->zoned = true;
    self->zone_s = moment.zone_s;
    return time_of(moment);
}

bool dating_place(struct dating *self, const struct stamp *stamps, int count, struct span *out,
                  int64_t *moved_us) {
    *moved_us = 0;
    if (count == 1 && stamps->month == 0 && self->has_days) return false;
    const struct stamp *anchor;
    const int64_t near_us = anchor_of(self, stamps, count, &anchor, moved_us);
    struct moment moment = { 0 }, outermost = { 0 };
    for (int i = 0; i < count; i++) {
        const struct stamp *stamp = &stamps[i];
        const struct moment one = { stamp == anchor ? near_us : wall_near(stamp, near_us),
                                    stamp->grain_us, stamp->zoned, stamp->zone_s };
        if (i == 0) outermost = one;
        moment = i == 0 ? one : joined(moment, one);
    }
    self->last_us = in_one_zone(self, moment, outermost, moved_us);
    self->last_zoned = moment.zoned;
    self->bare_lead += moment.zoned ? -1 : 1;
    self->has_days |= anchor->month != 0;
    self->begun = true;
    *out = (struct span){ self->last_us, self->last_us + moment.grain_us - 1 };
    return true;
}
