/* Converts the timestamps of a log's lines to times, and infers a missing year, date or time
 * zone. */
#pragma once

#include <stdint.h>

#include "logs/read/fact.h"
#include "logs/read/timestamp.h"

/* Year, date and zone information gathered from earlier lines.  Starts zeroed, except
 * `modified_us`. */
struct date_state {
    int64_t modified_us; /* the file's mtime, or the current time */
    bool has_timestamp;
    bool has_date, has_year, has_zone; /* seen in any timestamp so far */
    int32_t utc_offset_s;
    int64_t last_us; /* time of the previous line */
    bool last_has_zone;
    /* For a log that mixes timestamps with and without a zone.  True once the UTC offset of the
     * timestamps without a zone is known. */
    bool is_local_offset_known;
    int32_t local_utc_offset_s;    /* a guess until is_local_offset_known */
    int64_t zoneless_line_balance; /* lines without a zone minus lines with one */
    /* For dates such as 03/05/2024: the first such date seen.  The order of day and month is
     * inferred from the next different date. */
    struct timestamp first_ambiguous;
    bool is_order_known, is_day_first;
    const char *unknown_zone;   /* the name of the zone of a line that has no offset, or NULL */
    int cached_date;            /* the last date with a year, as 20240305 */
    int64_t cached_midnight_us; /* the start of cached_date */
};

/* Computes the time of a line from its 1 to TIMESTAMPS_MAX timestamps.  A line has several if a
 * collector such as journald prefixed its own, which comes first.  Returns false if they do not
 * determine a time.  If the line reveals a year or zone, *shift_us must be added to all earlier
 * results. */
bool date_state_resolve(struct date_state *self, const struct timestamp *timestamps, int count,
                        struct span *out, int64_t *shift_us);

/* Returns true if the dates may as well have day and month the other way round. */
bool date_state_assumes_order(const struct date_state *self);

/* Returns the shift by whole years that brings time_us closest to near_us. */
int64_t date_state_year_shift_us(int64_t time_us, int64_t near_us);
