/* The Gregorian calendar.  Times are microseconds since 1970, and may be negative. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/base/time.h"

struct date {
    int year, month, day; /* 1-based */
};

/* Returns the number of days since 1970-01-01.  A day past the end of its month rolls over into the
 * next month. */
int64_t calendar_days(struct date date);

/* Returns the date of a time, clamped to year 1 or later. */
struct date calendar_date(int64_t us);

/* Returns the microseconds since midnight. */
int64_t calendar_time_of_day(int64_t us);

enum date_style { DATE_WITHOUT_YEAR, DATE_WITH_YEAR };

/* Appends "Dec 23" or "2026-12-23". */
void calendar_append_date(struct text *out, int64_t us, enum date_style style);
/* Appends "22:03:11" with 0 to 6 decimals, rounded down. */
void calendar_append_time(struct text *out, int64_t us, int decimals);

/* Appends a UTC offset, which is positive east of Greenwich: "UTC", "+01:00". */
void calendar_append_zone(struct text *out, int32_t utc_offset_s);
