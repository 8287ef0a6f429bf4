/* Dates and times of day in the Gregorian calendar, without time zones or locales. */
#include "core/base/calendar.h"

#include "core/base/text.h"
#include "core/base/time.h"

static bool is_leap(int year) {
    return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
}

int64_t calendar_days(struct date date) {
    /* Count from 0001-01-01.  The table is for a non-leap year. */
    enum { DAYS_BEFORE_1970 = 719162 };
    static const int days_before_month[] = {
        0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334
    };
    const int64_t years = date.year - 1;
    return years * 365 + years / 4 - years / 100 + years / 400 + days_before_month[date.month - 1] +
           (date.month > 2 && is_leap(date.year)) + date.day - 1 - DAYS_BEFORE_1970;
}

int64_t calendar_time_of_day(int64_t us) {
    const int64_t rest_us = us % US_PER_DAY;
    return rest_us < 0 ? rest_us + US_PER_DAY : rest_us;
}

struct date calendar_date(int64_t us) {
    enum { DAYS_PER_400_YEARS = 146097 };
    /* Division rounds towards zero, but a time before 1970 must be rounded down. */
    const int64_t days = us / US_PER_DAY - (us % US_PER_DAY < 0);
    struct date date = { 1, 1, 1 };
    if (days < calendar_days(date))
        return date;

    /* Overestimate the year, then search backwards.  Add 1 because years are 1-based, and 1 because
     * leap days are unevenly spread. */
    date.year = (int)((days - calendar_days(date)) * 400 / DAYS_PER_400_YEARS) + 2;
    while (calendar_days(date) > days)
        date.year--;
    for (date.month = 12; calendar_days(date) > days;)
        date.month--;

    date.day += (int)(days - calendar_days(date));
    return date;
}

void calendar_append_date(struct text *out, int64_t us, enum date_style style) {
    static const char months[][4] = { "Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                      "Jul", "Aug", "Sep", "Oct", "Nov", "Dec" };
    const struct date date = calendar_date(us);
    if (style == DATE_WITH_YEAR)
        text_appendf(out, "%04d-%02d-%02d", date.year, date.month, date.day);
    else
        text_appendf(out, "%s %d", months[date.month - 1], date.day);
}

void calendar_append_time(struct text *out, int64_t us, int decimals) {
    const int64_t of_day_us = calendar_time_of_day(us);
    const int seconds = (int)(of_day_us / US_PER_S);
    text_appendf(out, "%02d:%02d:%02d%s", seconds / 3600, seconds / 60 % 60, seconds % 60,
                 decimals > 0 ? "." : "");

    for (int64_t unit = US_PER_S / 10; decimals > 0 && unit > 0; unit /= 10, decimals--) {
        text_append_char(out, (char)('0' + of_day_us / unit % 10));
    }
}

void calendar_append_zone(struct text *out, int32_t utc_offset_s) {
    const int minutes = utc_offset_s < 0 ? -(utc_offset_s / 60) : utc_offset_s / 60;
    if (utc_offset_s == 0)
        text_append(out, "UTC");
    else
        text_appendf(out, "%c%02d:%02d", utc_offset_s < 0 ? '-' : '+', minutes / 60, minutes % 60);
}
