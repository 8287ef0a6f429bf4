/* Parses timestamps, which may lack a year, a date or a time zone. */
#pragma once

#include <stdint.h>

#include "logs/read/log_reader.h"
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
    const char *zone_name;   /* its abbreviation, or NULL; static or interned */
    struct slice month_name; /* only if it is not English; `month` is 0 if it is unknown */
};

/* Parses the timestamp that starts exactly at `at`.  Returns its end, or NULL if there is none. */
const char *timestamp_parse(const char *at, struct timestamp *out);

/* Like timestamp_parse(), for syslog's "Okt  3 07:08:09" in any language. */
const char *timestamp_parse_localized(const char *at, struct timestamp *out);

/* Parses the zone after a time: "Z", or an offset, a name or both.  Returns its end, or `at` if
 * there is none. */
const char *timestamp_parse_zone(const char *at, struct timestamp *out);

/* Parses the epoch time that starts exactly at `at`, and returns its end or NULL.  Accepts s, ms,
 * µs or ns from 2001 on: "1709622489.25", "1.7096e+09". */
const char *timestamp_parse_epoch(const char *at, struct timestamp *out);

enum { TIMESTAMPS_MAX = 4 }; /* per line */

/* Returns true if a date such as 2024/03/05 starts at `at`.  Go's standard logger writes such dates
 * directly after the program's prefix: "raft2024/03/05". */
static inline bool timestamp_starts_with_slash_date(const char *at) {
    return skip_digits(at) - at == 4 && at[4] == '/';
}
