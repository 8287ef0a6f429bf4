/* Parses timestamps and converts them to times.  A missing year, date or zone is taken from the
 * line's other timestamps or from earlier lines, or else guessed.
 *
 * A wall time is the local time shown by a timestamp, in microseconds since 1970 as if it were UTC.
 */
#include "logs/read/timestamp.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/calendar.h"
#include "core/base/macros.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/slice.h"

enum { YEAR_FIRST = 1970, YEAR_LAST = 2200, UTC_OFFSET_MAX_H = 14 };

/* The consume functions advance *at past what they read, and leave it unchanged on failure. */

static bool consume(const char **at, char c) {
    if (**at != c)
        return false;
    ++*at;
    return true;
}

/* Consumes exactly `digits` digits into *out, if their value is in [min, max]. */
static bool consume_number(const char **at, int digits, int min, int max, int *out) {
    int value = 0;
    for (int i = 0; i < digits; i++) {
        if (!is_digit((*at)[i]))
            return false;
        value = value * 10 + ((*at)[i] - '0');
    }

    if (value < min || value > max)
        return false;

    *at += digits;
    *out = value;
    return true;
}

static bool consume_year(const char **at, struct timestamp *out) {
    return consume_number(at, 4, YEAR_FIRST, YEAR_LAST, &out->year);
}

static bool consume_day(const char **at, struct timestamp *out) {
    return consume_number(at, 2, 1, 31, &out->day) || consume_number(at, 1, 1, 9, &out->day);
}

/* Consumes one of the names, in full or its first three letters.  Returns its position from 1, or
 * 0. */
static int consume_name(const char **at, const char (*names)[10], int count) {
    const char *word = *at;
    if (!is_upper(word[0]) || !is_lower(word[1]) || !is_lower(word[2]))
        return 0;

    for (int i = 0; i < count; i++) {
        if (names[i][0] != word[0] || names[i][1] != word[1] || names[i][2] != word[2])
            continue;

        size_t length = 3;
        while (is_lower(word[length]) && word[length] == names[i][length])
            length++;
        *at += length;
        return i + 1;
    }

    return 0;
}

static bool consume_month_name(const char **at, struct timestamp *out) {
    static const char months[][10] = { "January",   "February", "March",    "April",
                                       "May",       "June",     "July",     "August",
                                       "September", "October",  "November", "December" };
    out->month = consume_name(at, months, COUNT_OF(months));
    return out->month != 0;
}

/* Consumes "Tue " or "Tuesday, ". */
static bool consume_weekday(const char **at) {
    static const char days[][10] = { "Monday", "Tuesday",  "Wednesday", "Thursday",
                                     "Friday", "Saturday", "Sunday" };
    const char *end = *at;
    if (consume_name(&end, days, COUNT_OF(days)) == 0)
        return false;

    (void)consume(&end, ',');
    if (!consume(&end, ' '))
        return false;

    *at = end;
    return true;
}

/* Consumes what stands between a date and its time: blanks, ", " or " @ ". */
static inline bool consume_gap(const char **at) {
    const char *end = *at + (**at == ',');
    if (!is_blank(*end))
        return false;

    end = skip_blanks(end);
    *at = *end == '@' ? skip_blanks(end + 1) : end;
    return true;
}

/* ---- times of day and zones ------------------------------------------------------------------ */

/* Returns true if a log line starts directly after this "AM" or "PM", as in text copied from
 * Rancher.  Requires a year, to exclude a host such as "PM01" after a syslog timestamp. */
static bool is_joined_to_next_line(const char *word, const struct timestamp *timestamp) {
    const char *next = word + 2;
    const bool is_klog = strchr("IWEF", *next) != NULL && skip_digits(next + 1) == next + 5;
    const bool is_number = is_digit(*next) && strchr("-/:", *skip_digits(next)) != NULL;
    return word[1] == 'M' && timestamp->year != 0 && (is_klog || is_number || is_lower(*next));
}

/* Reads the " PM" that may follow a time of day.  Returns its end, or `at` if there is none. */
static inline const char *read_am_pm(const char *at, int hour, struct timestamp *out) {
    const char *word = at + (*at == ' ');
    const bool is_pm = *word == 'P' || *word == 'p';
    if ((!is_pm && *word != 'A' && *word != 'a') || (word[1] != 'M' && word[1] != 'm') ||
        (is_word_char(word[2]) && !is_joined_to_next_line(word, out)) || word[2] == '-' ||
        hour < 1 || hour > 12)
        return at;

    out->time_of_day_us += (hour % 12 + (is_pm ? 12 : 0) - hour) * HOUR_US;
    return word + 2;
}

/* Reads a time of day such as "07:08:09.250" or "7:08:09 PM".  Like all read functions here it
 * returns the end of what it has read, or NULL. */
static const char *read_time_of_day(const char *at, struct timestamp *out) {
    int hour, minute, second;
    /* Second 60 is a leap second. */
    if (!(consume_number(&at, 2, 0, 23, &hour) || consume_number(&at, 1, 0, 9, &hour)) ||
        !consume(&at, ':') || !consume_number(&at, 2, 0, 59, &minute) || !consume(&at, ':') ||
        !consume_number(&at, 2, 0, 60, &second) || is_digit(*at))
        return NULL;

    out->time_of_day_us = ((hour * 60 + minute) * 60 + second) * US_PER_S;
    out->resolution_us = (int32_t)US_PER_S;
    if ((*at != '.' && *at != ',') || !is_digit(at[1]))
        return read_am_pm(at, hour, out);

    /* The fraction is read to microseconds, and further digits are skipped. */
    int32_t part = 0;
    int digits = 0;
    for (at++; digits < 6 && is_digit(*at); at++, digits++)
        part = part * 10 + (*at - '0');

    static const int32_t resolutions[] = { 1000000, 100000, 10000, 1000, 100, 10, 1 };
    out->resolution_us = resolutions[digits];
    out->time_of_day_us += (int64_t)part * out->resolution_us;
    return read_am_pm(skip_digits(at), hour, out);
}

/* Reads a zone as a number, from its sign on: "+01:00", "-0700", "+03".  Returns its end, or
 * NULL. */
static const char *read_offset(const char *at, struct timestamp *out) {
    const int sign = *at++ == '-' ? -1 : 1;
    int hours, minutes = 0;
    if (!consume_number(&at, 2, 0, UTC_OFFSET_MAX_H, &hours))
        return NULL;

    /* The minutes are optional.  Real zones have 00, 15, 30 or 45; anything else is no zone. */
    const char *after_colon = at + (*at == ':');
    if (consume_number(&after_colon, 2, 0, 45, &minutes))
        at = after_colon;
    if (is_word_char(*at) || minutes % 15 != 0)
        return NULL;

    out->has_zone = true;
    out->utc_offset_s = sign * (hours * 60 + minutes) * 60;
    return at;
}

/* Reads a zone as a name, such as "UTC" or "CEST", and returns its end or NULL.  An ambiguous
 * name (CST, IST, BST), or one after a numeric zone, is skipped without setting the zone. */
static const char *read_zone_name(const char *at, struct timestamp *out) {
    enum { AMBIGUOUS = 99 };
    static const struct {
        char name[5];
        int8_t hours;
    } zones[] = { { "UTC", 0 },         { "GMT", 0 },        { "WET", 0 },   { "WEST", 1 },
                  { "CET", 1 },         { "CEST", 2 },       { "EET", 2 },   { "EEST", 3 },
                  { "MSK", 3 },         { "HKT", 8 },        { "JST", 9 },   { "KST", 9 },
                  { "AEST", 10 },       { "AEDT", 11 },      { "NZST", 12 }, { "NZDT", 13 },
                  { "EDT", -4 },        { "EST", -5 },       { "CDT", -5 },  { "MDT", -6 },
                  { "MST", -7 },        { "PDT", -7 },       { "PST", -8 },  { "CST", AMBIGUOUS },
                  { "IST", AMBIGUOUS }, { "BST", AMBIGUOUS } };
    const char *end = at;
    while (is_upper(*end) && end - at < 4)
        end++;
    /* A quick test before the search: all names have three letters, or four that end in T. */
    if (end - at < 3 || is_word_char(*end) || (end[-1] != 'T' && end - at > 3))
        return NULL;

    for (size_t i = 0; i < COUNT_OF(zones); i++) {
        if (*at != *zones[i].name || !slice_equals_string(slice_between(at, end), zones[i].name))
            continue;
        if (out->has_zone || zones[i].hours == AMBIGUOUS)
            return end;

        out->has_zone = true;
        out->utc_offset_s = zones[i].hours * 3600;
        return end;
    }

    return NULL;
}

/* Reads the zone after a time: "Z", or an offset, a name or both.  Returns its end, or `at` if
 * there is none. */
static const char *read_zone(const char *at, struct timestamp *out) {
    if (*at == 'Z') {
        out->has_zone = true;
        return at + 1;
    }

    const char *sign = at + (*at == ' ');
    const char *end = *sign == '+' || *sign == '-' ? read_offset(sign, out) : NULL;
    if (end != NULL)
        at = end;
    end = read_zone_name(at + (*at == ' '), out);
    return end != NULL ? end : at;
}

/* ---- timestamp formats ---- */

/* Reads a timestamp such as "2024-03-05T07:08:09.250+01:00", "2024/03/05 07:08:09" or "2024-03-05 @
 * 07:08:09.250".  Returns its end, or NULL. */
static const char *read_year_first(const char *at, struct timestamp *out) {
    if (!consume_year(&at, out))
        return NULL;

    const char between = *at++;
    if ((between != '-' && between != '/' && between != '.') ||
        !(consume_number(&at, 2, 1, 12, &out->month) || consume_number(&at, 1, 1, 9, &out->month) ||
          consume_month_name(&at, out)) ||
        !consume(&at, between) || !consume_day(&at, out))
        return NULL;

    const bool has_t = consume(&at, 'T');
    if (!has_t && !consume_gap(&at) && !consume(&at, '_') && !consume(&at, '-'))
        return NULL;

    at = read_time_of_day(at, out);
    if (at == NULL)
        return NULL;
    /* With a `T` and a numeric zone it is the form that rsyslog and journalctl write. */
    if (has_t && (*at == '+' || *at == '-'))
        out->form = TIMESTAMP_SYSLOG;

    return read_zone(at, out);
}

/* Consumes a month in Chinese or Japanese notation: a number and U+6708. */
static bool consume_numbered_month(const char **at, struct timestamp *out) {
    return (consume_number(at, 2, 1, 12, &out->month) ||
            consume_number(at, 1, 1, 9, &out->month)) &&
           consume(at, '\xe6') && consume(at, '\x9c') && consume(at, '\x88');
}

/* Reads a timestamp such as "Mar  5 07:08:09", "Mar  5 07:08:09 UTC 2024" or "Mar 5, 2024 @
 * 07:08:09.250".  Returns its end, or NULL. */
static const char *read_month_first(const char *at, struct timestamp *out) {
    if (!(consume_month_name(&at, out) || consume_numbered_month(&at, out)) || !consume(&at, ' '))
        return NULL;

    /* Syslog pads a day of one digit with a second blank. */
    (void)consume(&at, ' ');
    if (!consume_day(&at, out))
        return NULL;

    if (is_lower(at[0]) && is_lower(at[1]) &&
        slice_in_list((struct slice){ at, 2 }, "st nd rd th "))
        at += 2;

    out->form = TIMESTAMP_SYSLOG;
    (void)consume(&at, ',');
    if (!consume_gap(&at) || (consume_year(&at, out) && !consume_gap(&at)))
        return NULL;

    at = read_time_of_day(at, out);
    if (at == NULL)
        return NULL;

    /* This is syslog's form, unless a year follows the time, as in the output of date(1). */
    at = read_zone(at, out);
    const char *year = at;
    struct timestamp with_year = *out;
    if (out->year != 0 || !consume(&year, ' ') || !consume_year(&year, &with_year) ||
        is_word_char(*year))
        return at;

    *out = with_year;
    out->form = TIMESTAMP_PLAIN;
    return year;
}

/* Reads a timestamp whose year comes last: "05 Mar 2024 07:08:09.250" (Redis, formerly without the
 * year), "5-Mar-2024::07:08:09" (Erlang), "05.03.2024 07:08:09" or "3/5/24, 7:08:09 AM". */
static const char *read_year_last(const char *at, struct timestamp *out) {
    if (!consume_day(&at, out))
        return NULL;

    const char between = *at++;
    if (between != ' ' && between != '-' && between != '/' && between != '.')
        return NULL;

    const bool is_named = consume_month_name(&at, out);
    if (!is_named) {
        const int first = out->day;
        if (between == ' ' || !consume_day(&at, out) || (first > 12 && out->day > 12))
            return NULL;

        const int second = out->day;
        const bool day_first = first > 12 || (between == '.' && second <= 12);
        out->month = day_first ? second : first;
        out->day = day_first ? first : second;
        out->is_order_ambiguous = between != '.';
    }

    if (!consume(&at, between))
        return NULL;
    if (!consume_year(&at, out)) {
        if (between == ' ')
            return read_time_of_day(at, out);
        if (!consume_number(&at, 2, 0, 99, &out->year))
            return NULL;
        out->year += 2000;
    }

    if (consume(&at, ':'))
        (void)consume(&at, ':');
    else if (!consume_gap(&at))
        return NULL;

    at = read_time_of_day(at, out);
    return at != NULL ? read_zone(at, out) : NULL;
}

/* Reads a timestamp whose date has 6 or 8 digits: "240305  7:08:09" (MySQL), "20240305
 * 07:08:09". */
static const char *read_compact(const char *at, size_t digits, struct timestamp *out) {
    if (digits == 6 && consume_number(&at, 2, 0, 69, &out->year))
        out->year += 2000;
    else if (!consume_year(&at, out))
        return NULL;

    if (!consume_number(&at, 2, 1, 12, &out->month) || !consume_number(&at, 2, 1, 31, &out->day) ||
        (!consume(&at, 'T') && !consume_gap(&at)))
        return NULL;

    return read_time_of_day(at, out);
}

const char *timestamp_parse(const char *at, struct timestamp *out) {
    if (!is_digit(*at) && !is_upper(*at))
        return NULL;

    *out = (struct timestamp){ 0 };
    const bool weekday = is_upper(*at) && consume_weekday(&at);
    if (is_upper(*at) && !is_digit(at[1]))
        return read_month_first(at, out);
    if (is_upper(*at)) { /* klog: "I0305 07:08:09.250000" */
        /* The letter is the severity: info, warning, error or fatal.  Month and day follow. */
        const char level = *at++;
        if ((level != 'I' && level != 'W' && level != 'E' && level != 'F') ||
            !consume_number(&at, 2, 1, 12, &out->month) ||
            !consume_number(&at, 2, 1, 31, &out->day) || !consume(&at, ' '))
            return NULL;
        return read_time_of_day(at, out);
    }

    const size_t digits = (size_t)(skip_digits(at) - at);
    if (digits == 4) {
        at = read_year_first(at, out);
        /* "Tue 2024-03-05 07:08:09 UTC" is what `journalctl -o short-full` writes. */
        if (weekday)
            out->form = TIMESTAMP_SYSLOG;
        return at;
    }

    if (digits == 6 || digits == 8)
        return read_compact(at, digits, out);
    if (at[digits] == '\xe6')
        return read_month_first(at, out);
    if (at[digits] != ':')
        return read_year_last(at, out);

    out->form = TIMESTAMP_TIME_ONLY;
    at = read_time_of_day(at, out);
    /* With a further colon it is something else, such as a MAC address. */
    return at != NULL && *at != ':' ? at : NULL;
}

const char *timestamp_parse_epoch(const char *at, struct timestamp *out) {
    /* The number of integer digits (10, 13, 16 or 19) determines the unit.  A first digit from 1 to
     * 4 means the years 2001 to 2128. */
    enum { SECOND_DIGITS = 10, US_DIGITS = 16, NS_DIGITS = 19 };
    const char *point = skip_digits(at);
    const char *end = *point == '.' && is_digit(point[1]) ? skip_digits(point + 1) : point;
    const char *after = end;
    ptrdiff_t integer_digits = point - at;

    if (*end == 'e' || *end == 'E') {
        int exponent;
        after += end[1] == '+' ? 2 : 1;
        if (!consume_number(&after, 2, 0, NS_DIGITS, &exponent) &&
            !consume_number(&after, 1, 0, 9, &exponent))
            return NULL;
        integer_digits += exponent;
    }

    if (*at < '1' || *at > '4' || integer_digits < SECOND_DIGITS || integer_digits > NS_DIGITS ||
        integer_digits % 3 != 1)
        return NULL;

    /* The result is 1 January 1970 with the whole time in `time_of_day_us`.  In any unit, the first
     * 16 digits, padded with zeros, are the microseconds.  Only a plain integer (after == point)
     * gets a coarser resolution for its missing digits. */
    *out = (struct timestamp){
        .year = YEAR_FIRST, .month = 1, .day = 1, .resolution_us = 1, .has_zone = true
    };
    for (int digits = 0; digits < US_DIGITS; digits++) {
        if (at == point && at < end)
            at++;
        out->time_of_day_us *= 10;
        if (at < end)
            out->time_of_day_us += *at++ - '0';
        else if (after == point)
            out->resolution_us *= 10; /* fractions omit trailing zeros */
    }

    return after;
}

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

int64_t timestamp_year_shift_us(int64_t time_us, int64_t near_us) {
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
    const int64_t years_us = timestamp_year_shift_us(wall_us, wall_time_in_year(timestamp, year));
    /* Move the earlier lines and the file's date by as many years, so that later guesses agree. */
    if (self->has_timestamp)
        shift_earlier_lines(self, timestamp_year_shift_us(self->last_us, self->last_us + years_us),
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

bool timestamp_resolve(struct date_state *self, const struct timestamp *timestamps, int count,
                       struct span *out, int64_t *shift_us) {
    *shift_us = 0;

    if (count == 1 && is_fast_path(self, timestamps)) {
        self->last_us = wall_time_cached(self, timestamps) - timestamps->utc_offset_s * US_PER_S;
        self->zoneless_line_balance += timestamps->has_zone ? -1 : 1;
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
            shift_earlier_lines(self, timestamp_year_shift_us(self->last_us, near_us), shift_us);
        self->has_year = true;
    }

    struct resolved_time resolved_times[TIMESTAMPS_MAX] = { 0 };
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
    self->has_date |= anchor->month != 0;
    self->has_timestamp = true;
    *out = (struct span){ self->last_us, self->last_us + resolved.resolution_us - 1 };
    return true;
}
