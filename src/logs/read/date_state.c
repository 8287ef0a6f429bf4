/* Converts timestamps to times.  A missing year, date or zone is taken from the line's other
 * timestamps or from earlier lines, or else guessed.
 *
 * A wall time is the local time shown by a timestamp, in microseconds since 1970 as if it were UTC.
 */
#include "logs/read/date_state.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/calendar.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/timestamp.h"

/* Time zones differ by multiples of this. */
#define QUARTER_HOUR_US (900 * US_PER_S)

/* A date without a year gets the year that puts it within this distance of a known time. */
#define HALF_YEAR_US (183 * US_PER_DAY)

/* No time zone is further from UTC. */
#define UTC_OFFSET_MAX_US (14 * HOUR_US)

/* When inferring a zone, adjacent lines this close together count as simultaneous. */
#define ADJACENT_LINES_US (5 * US_PER_S)

/* A line's date may be this much later than the file's mtime. */
#define AFTER_FILE_US (2 * US_PER_DAY)

/* After a longer gap, the year is guessed from the file's mtime again instead of from the previous
 * line. */
#define SAME_YEAR_US (14 * US_PER_DAY)

/* ---- dates ----------------------------------------------------------------------------------- */

static int64_t midnight_us(int year, int month, int day) {
    return calendar_days((struct date){ year, month, day }) * US_PER_DAY;
}

static int year_of(int64_t time_us) {
    return calendar_date(time_us).year;
}

static int64_t rounded(int64_t value, int64_t unit) {
    return (value + (value < 0 ? -unit : unit) / 2) / unit * unit;
}

int64_t date_state_year_shift_us(int64_t time_us, int64_t near_us) {
    /* It is measured from 1 January or 1 March, so that a leap day does not change the date. */
    const int year = year_of(time_us);
    const int64_t year_us = 365 * US_PER_DAY + US_PER_DAY / 4;
    const int other = year + (int)(rounded(near_us - time_us, year_us) / year_us);
    const int month = time_us < midnight_us(year, 3, 1) ? 1 : 3;
    return midnight_us(other, month, 1) - midnight_us(year, month, 1);
}

/* ---- wall times ---- */

static int64_t wall_time_in_year(const struct timestamp *timestamp, int year) {
    return midnight_us(year, timestamp->month, timestamp->day) + timestamp->time_of_day_us;
}

/* Returns the wall time of a timestamp with a year.  Caches the date, which rarely changes between
 * lines. */
static int64_t wall_time_cached(struct date_state *self, const struct timestamp *timestamp) {
    const int date = (timestamp->year * 100 + timestamp->month) * 100 + timestamp->day;
    if (date != self->cached_date) {
        self->cached_date = date;
        self->cached_midnight_us = midnight_us(timestamp->year, timestamp->month, timestamp->day);
    }
    return self->cached_midnight_us + timestamp->time_of_day_us;
}

/* Returns the wall time of a timestamp, taking a missing year or date from near_us. */
static int64_t wall_time_near(const struct timestamp *timestamp, int64_t near_us) {
    if (timestamp->year != 0)
        return wall_time_in_year(timestamp, timestamp->year);
    if (timestamp->month == 0)
        return timestamp->time_of_day_us + rounded(near_us - timestamp->time_of_day_us, US_PER_DAY);

    const int year = year_of(near_us);
    const int64_t wall_us = wall_time_in_year(timestamp, year);
    if (llabs(wall_us - near_us) <= HALF_YEAR_US)
        return wall_us;
    return wall_time_in_year(timestamp, wall_us > near_us ? year - 1 : year + 1);
}

/* Shifts the time of the previous line, and adds the shift to what the caller must apply to all
 * earlier lines. */
static void shift_earlier_lines(struct date_state *self, int64_t by_us, int64_t *shift_us) {
    self->last_us += by_us;
    *shift_us += by_us;
}

/* Returns the wall time of a timestamp without a year or date.  The guess is near the previous
 * line, or else as late as the file's mtime allows.  If this corrects earlier lines, adds their
 * shift to *shift_us. */
static int64_t guess_wall_time(struct date_state *self, const struct timestamp *timestamp,
                               int64_t *shift_us) {
    /* The latest that the line can be; the margin allows for an unknown zone. */
    const int64_t latest_us =
        self->modified_us + (timestamp->month != 0 ? AFTER_FILE_US : UTC_OFFSET_MAX_US);
    if (timestamp->month == 0)
        /* The result is within half a day of the reference time, so a first line is never after
         * latest_us. */
        return wall_time_near(timestamp,
                              self->has_timestamp ? self->last_us : latest_us - US_PER_DAY / 2);

    int64_t wall_us = wall_time_near(timestamp, self->has_timestamp ? self->last_us : latest_us);
    /* Once a line has stated its year, the previous line is a safe guide. */
    if (self->has_year)
        return wall_us;
    if (!self->has_timestamp || llabs(wall_us - self->last_us) > SAME_YEAR_US) {
        const int year = year_of(latest_us);
        wall_us = wall_time_in_year(
            timestamp, wall_time_in_year(timestamp, year) > latest_us ? year - 1 : year);
    }

    /* A 29 February shows that the log is from a leap year. */
    if (timestamp->month != 2 || timestamp->day != 29)
        return wall_us;

    int year = year_of(wall_us);
    /* In other years, 29 February counts as 1 March. */
    while (midnight_us(year, 2, 29) == midnight_us(year, 3, 1))
        year--; /* back to a leap year */
    const int64_t years_us = date_state_year_shift_us(wall_us, wall_time_in_year(timestamp, year));
    /* Move the earlier lines and the file's date by as many years, so that later guesses agree. */
    if (self->has_timestamp)
        shift_earlier_lines(self, date_state_year_shift_us(self->last_us, self->last_us + years_us),
                            shift_us);

    self->modified_us += years_us;
    return wall_time_in_year(timestamp, year);
}

/* ---- ambiguous day and month ---- */

static struct timestamp swapped(struct timestamp timestamp) {
    const int day = timestamp.day;
    if (day <= 12) {
        timestamp.day = timestamp.month;
        timestamp.month = day;
    }
    return timestamp;
}

/* How much later `b` is than `a`, which has a year. */
static int64_t difference_us(struct timestamp a, struct timestamp b) {
    const int64_t a_us = wall_time_in_year(&a, a.year);
    return wall_time_near(&b, a_us) - a_us;
}

/* Chooses the day and month order of the outermost timestamp: the one closer to the innermost
 * timestamp, or else the one that puts the log's first two dates closer together.  The default is
 * month first. */
static struct timestamp resolve_day_month_order(struct date_state *self,
                                                const struct timestamp *timestamps, int count,
                                                int64_t *shift_us) {
    const struct timestamp original = timestamps[0], other = swapped(original),
                           inner = timestamps[count - 1];
    if (!inner.is_order_ambiguous && inner.month != 0)
        return llabs(difference_us(other, inner)) < llabs(difference_us(original, inner))
                   ? other
                   : original;
    if (self->first_ambiguous.year == 0)
        self->first_ambiguous = original;

    const struct timestamp first = self->first_ambiguous;
    if (!self->is_order_known && (first.day != original.day || first.month != original.month)) {
        self->is_day_first =
            llabs(difference_us(swapped(first), other)) < llabs(difference_us(first, original));
        self->is_order_known = first.day <= 12 || original.day <= 12;
        self->first_ambiguous = original;
        if (self->is_day_first)
            shift_earlier_lines(self, difference_us(first, swapped(first)), shift_us);
    }

    return self->is_day_first ? other : original;
}

bool date_state_assumes_order(const struct date_state *self) {
    const struct timestamp *first = &self->first_ambiguous;
    return first->year != 0 && !self->is_order_known && first->day <= 12 &&
           first->day != first->month;
}

/* ---- lines with several timestamps ---- */

struct resolved_time {
    int64_t wall_us;
    int32_t resolution_us;
    bool has_zone;
    int32_t utc_offset_s;
    bool is_syslog;
};

/* Returns the time in UTC, if the zone is known. */
static int64_t time_of(struct resolved_time resolved) {
    return resolved.wall_us - resolved.utc_offset_s * US_PER_S;
}

/* Sets the zone of `to` so that it agrees with `from`. */
static void infer_zone(struct resolved_time *to, struct resolved_time from) {
    to->has_zone = true;
    to->utc_offset_s = (int32_t)(rounded(to->wall_us - time_of(from), QUARTER_HOUR_US) / US_PER_S);
}

/* Returns true if a time zone can explain the difference.  Otherwise the inner timestamp is not the
 * time of the line. */
static bool are_same_instant(struct resolved_time outer, struct resolved_time inner) {
    return llabs(time_of(outer) - time_of(inner)) <= UTC_OFFSET_MAX_US + QUARTER_HOUR_US / 2;
}

/* Combines a wrapper's timestamp (`outer`) with the program's (`inner`).  The inner one is closer
 * to the event, but the outer one may be more precise. */
static struct resolved_time combine_times(struct resolved_time outer, struct resolved_time inner) {
    if (!are_same_instant(outer, inner))
        return outer;

    /* Convert both to one zone.  Two timestamps without a zone that are an hour or more apart are
     * in different zones.  Syslog's zone then wins, because other lines have only that timestamp.
     * A log viewer's does not. */
    if (outer.has_zone && !inner.has_zone)
        infer_zone(&inner, outer);
    else if (inner.has_zone && !outer.has_zone)
        infer_zone(&outer, inner);
    else if (!outer.has_zone && outer.is_syslog &&
             llabs(outer.wall_us - inner.wall_us) > HOUR_US - QUARTER_HOUR_US / 2)
        inner.wall_us += rounded(outer.wall_us - inner.wall_us, QUARTER_HOUR_US);

    const int64_t later_us = time_of(outer) - time_of(inner);

    /* The outer timestamp supplies the fraction of a second that the inner one omits.  A fraction
     * of 0 was probably copied from the inner one, as Kibana does. */
    const bool refines = inner.resolution_us == US_PER_S && later_us > 0 && later_us < US_PER_S;
    return refines ? outer : inner;
}

/* ---- lines with and without a zone in one log ------------------------------------------------ */

/* Infers the zone of timestamps without one from two nearly simultaneous timestamps: local_us
 * without a zone, and utc_us with one. */
static void infer_local_offset(struct date_state *self, int64_t local_us, int64_t utc_us) {
    const int64_t offset_us = rounded(local_us - utc_us, QUARTER_HOUR_US);
    /* Infer it only once, and only from a difference that is very close to a real zone offset. */
    if (self->is_local_offset_known || llabs(offset_us) > UTC_OFFSET_MAX_US ||
        llabs(local_us - utc_us - offset_us) > ADJACENT_LINES_US)
        return;
    self->is_local_offset_known = true;
    self->local_utc_offset_s = (int32_t)(offset_us / US_PER_S);
}

/* Converts the time of a line to UTC as far as its zone is known, and stores it in `last_us`. */
static void apply_zone(struct date_state *self, struct resolved_time resolved,
                       struct resolved_time outermost, int64_t *shift_us) {
    if (!resolved.has_zone) {
        if (self->last_has_zone)
            infer_local_offset(self, resolved.wall_us, self->last_us);
        self->last_us = resolved.wall_us - self->local_utc_offset_s * US_PER_S;
    } else {
        /* Until the local zone is known, assume this line's zone.  Try to infer it from this line's
         * outermost timestamp or from the previous line, if those have no zone. */
        const int64_t last_wall_us = self->last_us + self->local_utc_offset_s * US_PER_S;
        if (!self->is_local_offset_known)
            self->local_utc_offset_s = resolved.utc_offset_s;
        if (!outermost.has_zone)
            infer_local_offset(self, outermost.wall_us, time_of(resolved));
        if (self->has_timestamp && !self->last_has_zone)
            infer_local_offset(self, last_wall_us, time_of(resolved));
        /* This is the first timestamp with a zone, so shift all earlier times to UTC. */
        if (self->has_timestamp && !self->has_zone)
            *shift_us -= self->local_utc_offset_s * US_PER_S;

        self->has_zone = true;
        self->utc_offset_s = resolved.utc_offset_s;
        self->last_us = time_of(resolved);
    }

    self->last_has_zone = resolved.has_zone;
    self->zoneless_line_balance += resolved.has_zone ? -1 : 1;
}

/* ---- the time of a line ---------------------------------------------------------------------- */

/* Returns true if the timestamp is complete and in the same zone as the previous ones, which is the
 * common case. */
static bool is_fast_path(const struct date_state *self, const struct timestamp *timestamp) {
    return self->has_year && timestamp->year != 0 && !timestamp->is_order_ambiguous &&
           timestamp->has_zone == self->last_has_zone &&
           timestamp->utc_offset_s == self->utc_offset_s &&
           timestamp->utc_offset_s == self->local_utc_offset_s;
}

static inline void note_unknown_zone(struct date_state *self, const struct timestamp *timestamps,
                                     int count) {
    for (int i = 0; i < count; i++) {
        if (timestamps[i].zone_name != NULL && !timestamps[i].has_zone)
            self->unknown_zone = timestamps[i].zone_name;
    }
}

bool date_state_resolve(struct date_state *self, const struct timestamp *timestamps, int count,
                        struct span *out, int64_t *shift_us) {
    *shift_us = 0;

    if (count == 1 && is_fast_path(self, timestamps)) {
        self->last_us = wall_time_cached(self, timestamps) - timestamps->utc_offset_s * US_PER_S;
        self->zoneless_line_balance += timestamps->has_zone ? -1 : 1;
        note_unknown_zone(self, timestamps, count);
        *out = (struct span){ self->last_us, self->last_us + timestamps->resolution_us - 1 };
        return true;
    }

    /* In a log with dates, a time of day alone is part of a message. */
    if (count == 1 && timestamps->month == 0 && self->has_date)
        return false;

    struct timestamp reordered[TIMESTAMPS_MAX];
    if (timestamps->is_order_ambiguous) {
        memcpy(reordered, timestamps, (size_t)count * sizeof *timestamps);
        reordered[0] = resolve_day_month_order(self, timestamps, count, shift_us);
        timestamps = reordered;
    }

    /* The timestamp with the most complete date supplies the missing parts of the others. */
    const struct timestamp *anchor = timestamps;
    for (int i = 1; i < count; i++) {
        /* Prefer a year to no year, and a date to a bare time of day.  On a tie, keep the first. */
        if (timestamps[i].year != 0 ? anchor->year == 0
                                    : timestamps[i].month != 0 && anchor->month == 0)
            anchor = &timestamps[i];
    }

    const int64_t near_us = anchor->year != 0 ? wall_time_cached(self, anchor)
                                              : guess_wall_time(self, anchor, shift_us);

    /* The first timestamp with a year corrects the guesses for earlier lines. */
    if (anchor->year != 0) {
        if (self->has_timestamp && !self->has_date)
            shift_earlier_lines(self, rounded(near_us - self->last_us, US_PER_DAY), shift_us);
        else if (self->has_timestamp && !self->has_year)
            shift_earlier_lines(self, date_state_year_shift_us(self->last_us, near_us), shift_us);
        self->has_year = true;
    }

    struct resolved_time resolved_times[TIMESTAMPS_MAX] = {};
    for (int i = 0; i < count; i++) {
        const struct timestamp *timestamp = &timestamps[i];
        resolved_times[i] =
            (struct resolved_time){ timestamp == anchor ? near_us
                                                        : wall_time_near(timestamp, near_us),
                                    timestamp->resolution_us, timestamp->has_zone,
                                    timestamp->utc_offset_s, timestamp->form == TIMESTAMP_SYSLOG };
    }

    /* Combine the timestamps, outermost first. */
    struct resolved_time resolved = resolved_times[0];
    for (int i = 1; i < count; i++)
        resolved = combine_times(resolved, resolved_times[i]);

    apply_zone(self, resolved, resolved_times[0], shift_us);
    if (!resolved.has_zone)
        note_unknown_zone(self, timestamps, count);
    self->has_date |= anchor->month != 0;
    self->has_timestamp = true;
    *out = (struct span){ self->last_us, self->last_us + resolved.resolution_us - 1 };
    return true;
}
