/* Time stamps: parsing them, and finding the year, date and zone that they leave out. */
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
    int year;              /* 0: not given */
    int month, day;        /* from 1; 0 with TIMESTAMP_TIME_ONLY */
    int64_t day_us;        /* since midnight; an epoch time is all in here */
    int32_t resolution_us; /* the value of its last digit, 1 to a million */
    bool has_zone;
    bool is_order_ambiguous; /* its format does not tell the day from the month: "03/05/2024" */
    int32_t zone_s;          /* east of UTC */
};

/* Parses the stamp that starts exactly at `at`.  Returns its end, or NULL if there is none. */
const char *timestamp_read(const char *at, struct timestamp *out);

/* Parses the epoch time that starts exactly at `at`, and returns its end or NULL.  It is in s, ms,
 * µs or ns, from 2001 on: "1709622489.25", "1.7096e+09". */
const char *timestamp_read_epoch(const char *at, struct timestamp *out);

/* What earlier lines have shown about year, date and zone.  Starts zeroed, except `modified_us`. */
struct date_state {
    int64_t modified_us;               /* when the file was last written to, or now */
    bool has_timestamp;                /* there was a stamp */
    bool has_date, has_year, has_zone; /* one had a date, a year, a zone */
    int32_t zone_s;
    int64_t last_us; /* of the previous line */
    bool last_has_zone;
    bool is_local_zone_known; /* in a log with both kinds, the zone of unzoned stamps is known */
    int32_t local_zone_s;     /* that zone, or else a guess */
    int64_t unzoned_surplus;  /* lines without a zone minus lines with one */
    /* Of dates such as 03/05/2024: the first one, and what the next different one has shown. */
    struct timestamp first_ambiguous;
    bool is_order_known, day_first;
    int cached_date;            /* the last date with a year, as 20240305 … */
    int64_t cached_midnight_us; /* … and its beginning */
};

enum { TIMESTAMPS_MAX = 4 };

/* The time of a line with 1 to TIMESTAMPS_MAX stamps, outermost first.  False: they do not give
 * one. *shift_us must be added to all earlier results: a year or zone has become known. */
bool timestamp_resolve(struct date_state *self, const struct timestamp *timestamps, int count,
                       struct span *out, int64_t *shift_us);

/* The shift by whole years that brings a time closest to another. */
int64_t timestamp_year_shift_us(int64_t time_us, int64_t near_us);

/* Does a date such as 2024/03/05 begin here?  Go's standard logger writes those, and puts no blank
 * between them and a tag of the program's choice: "raft2024/03/05". */
static inline bool timestamp_may_follow_tag(const char *at) {
    return skip_digits(at) - at == 4 && at[4] == '/';
}
