/* base/calendar.h - days since 1970 and dates of the Gregorian calendar, both ways. */
#ifndef BASE_CALENDAR_H
#define BASE_CALENDAR_H

#include "base/text.h"

#define US_PER_DAY (86400 * US_PER_S)

struct date {
    int year, month, day; /* month and day from 1 */
};

/* Days since 1970-01-01; years from 1 on.  A day beyond its month's last is one of the next. */
int64_t calendar_days(struct date date);
/* Of microseconds since 1970; those before the year 1 count as its first day. */
struct date calendar_date(int64_t us);
/* Microseconds since midnight. */
int64_t calendar_time_of_day(int64_t us);

/* "2026-12-23"; without the year "Dec 23". */
void calendar_add_date(struct text *out, int64_t us, bool year);
/* "22:03:11", and 0 to 6 digits behind a point; never rounded up. */
void calendar_add_time(struct text *out, int64_t us, int digits);
/* "UTC", "+01:00"; zone_s: east of UTC. */
void calendar_add_zone(struct text *out, int32_t zone_s);

#endif
