/* Parses timestamps and infers a missing year, date or time zone. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/read/fact.h"
#include "logs/read/slice.h"

enum timestamp_form {
    TIMESTAMP_PLAIN,
    TIMESTAMP_SYSLOG,    /* as written by syslog or journalctl: a host name may follow */
    TIMESTAMP_TIME_ONLY, /* a time of day alone */
};

struct timestamp {
    enum timestamp_form form;
    int year;       /* 0 if absent */
    int month, day; /* from 1; 0 with TIMESTAMP_TIME_ONLY */
    /* µs since midnight.  For an epoch timestamp, the date is 1 January 1970, so this is the whole
     * time. */
    int64_t time_of_day_us;
    int32_t resolution_us; /* precision: 1000000 for whole seconds, 1000 for ms, at least 1 */
    bool has_zone;
    bool is_order_ambiguous; /* day and month could be swapped: "03/05/2024" */
    int32_t utc_offset_s;    /* positive east of UTC */
};

/* Parses the timestamp that starts exactly at `at`.  Returns its end, or NULL if there is none. */
const char *timestamp_parse(const char *at, struct timestamp *out);

/* Parses the epoch time that starts exactly at `at`, and returns its end or NULL.  Accepts s, ms,
 * µs or ns from 2001 on: "1709622489.25", "1.7096e+09". */
const char *timestamp_parse_epoch(const char *at, struct timestamp *out);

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
    int cached_date;            /* the last date with a year, as 20240305 */
    int64_t cached_midnight_us; /* the start of cached_date */
};

enum { TIMESTAMPS_MAX = 4 };

/* Computes the time of a line from its 1 to TIMESTAMPS_MAX timestamps.  A line has several if a
 * collector such as journald prefixed its own, which comes first.  Returns false if they do not
 * determine a time.  If the line reveals a year or zone, *shift_us must be added to all earlier
 * results. */
bool timestamp_resolve(struct date_state *self, const struct timestamp *timestamps, int count,
                       struct span *out, int64_t *shift_us);

/* Returns the shift by whole years that brings time_us closest to near_us. */
int64_t timestamp_year_shift_us(int64_t time_us, int64_t near_us);

/* Returns true if a date such as 2024/03/05 starts at `at`.  Go's standard logger writes such dates
 * directly after the program's prefix: "raft2024/03/05". */
static inline bool timestamp_starts_with_slash_date(const char *at) {
    return skip_digits(at) - at == 4 && at[4] == '/';
}
