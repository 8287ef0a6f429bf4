/* Parses the timestamp formats of common loggers. */
#include "logs/read/timestamp.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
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

/* Reads a zone as a name, such as "UTC" or "CEST", and returns its end or NULL.  A name that has
 * several meanings, or one that tzdata no longer has, leaves the zone unknown. */
static const char *read_zone_name(const char *at, struct timestamp *out) {
    enum { UNKNOWN = 9999 };
    /* clang-format off */
    static const struct {
        char name[5];
        int16_t minutes;
    } zones[] = {
        { "UTC", 0 }, { "GMT", 0 }, { "WET", 0 }, { "WEST", 60 }, { "CET", 60 }, { "WAT", 60 },
        { "CEST", 120 }, { "EET", 120 }, { "SAST", 120 }, { "CAT", 120 }, { "EEST", 180 },
        { "MSK", 180 }, { "IDT", 180 }, { "EAT", 180 }, { "PKT", 300 }, { "WIB", 420 },
        { "HKT", 480 }, { "AWST", 480 }, { "JST", 540 }, { "KST", 540 }, { "ACST", 570 },
        { "AEST", 600 }, { "ACDT", 630 }, { "AEDT", 660 }, { "NZST", 720 }, { "NZDT", 780 },
        { "NDT", -150 }, { "ADT", -180 }, { "NST", -210 }, { "EDT", -240 }, { "EST", -300 },
        { "MDT", -360 }, { "MST", -420 }, { "PDT", -420 }, { "AKDT", -480 }, { "AKST", -540 },
        { "HST", -600 },
        { "ART", UNKNOWN }, { "AST", UNKNOWN }, { "BRT", UNKNOWN }, { "BST", UNKNOWN },
        { "CDT", UNKNOWN }, { "CST", UNKNOWN }, { "GST", UNKNOWN }, { "ICT", UNKNOWN },
        { "IST", UNKNOWN }, { "MYT", UNKNOWN }, { "PHT", UNKNOWN }, { "PST", UNKNOWN },
        { "SGT", UNKNOWN }, { "SST", UNKNOWN }, { "TRT", UNKNOWN }, { "NPT", UNKNOWN },
        { "CLT", UNKNOWN }, { "COT", UNKNOWN }, { "IRST", UNKNOWN }, { "VET", UNKNOWN },
    };
    /* clang-format on */
    const char *end = at;
    while (is_upper(*end) && end - at < 4)
        end++;
    /* A quick test before the search, which most levels fail. */
    if (end - at < 3 || is_word_char(*end) ||
        (end[-1] != 'T' && end[-1] != 'C' && end[-1] != 'K' && end[-1] != 'B'))
        return NULL;

    for (size_t i = 0; i < COUNT_OF(zones); i++) {
        if (*at != *zones[i].name || !slice_equals_string(slice_between(at, end), zones[i].name))
            continue;

        out->zone_name = zones[i].name;
        if (out->has_zone || zones[i].minutes == UNKNOWN)
            return end;

        out->has_zone = true;
        out->utc_offset_s = zones[i].minutes * 60;
        return end;
    }

    return NULL;
}

const char *timestamp_parse_zone(const char *at, struct timestamp *out) {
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

    return timestamp_parse_zone(at, out);
}

/* Reads the rest of a timestamp that begins with its month: "Mar  5 07:08:09", "Mar  5 07:08:09 UTC
 * 2024" or "Mar 5, 2024 @ 07:08:09.250".  Returns its end, or NULL. */
static const char *read_after_month(const char *at, struct timestamp *out) {
    if (!consume(&at, ' '))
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
    at = timestamp_parse_zone(at, out);
    const char *year = at;
    struct timestamp with_year = *out;
    if (out->year != 0 || !consume(&year, ' ') || !consume_year(&year, &with_year) ||
        is_word_char(*year))
        return at;

    *out = with_year;
    out->form = TIMESTAMP_PLAIN;
    return year;
}

/* Consumes a month in Chinese, Japanese or Korean notation: a number and the sign for a month. */
static bool consume_numbered_month(const char **at, struct timestamp *out) {
    if (!(consume_number(at, 2, 1, 12, &out->month) || consume_number(at, 1, 1, 9, &out->month)) ||
        !(text_starts_with(*at, "月") || text_starts_with(*at, "월")))
        return false;

    *at += strlen("月");
    return true;
}

static const char *read_month_first(const char *at, struct timestamp *out) {
    return consume_month_name(&at, out) || consume_numbered_month(&at, out)
               ? read_after_month(at, out)
               : NULL;
}

const char *timestamp_parse_localized(const char *at, struct timestamp *out) {
    enum { NAME_BYTES_MAX = 32 };
    /* Danish, Dutch, French, German, Italian, Norwegian, Portuguese, Russian, Spanish and Swedish,
     * as the C library abbreviates them. */
    static const char *const months[] = {
        "jan janv jän ene gen янв ",
        "feb fev févr фев ",
        "mar mars mrt mär мар ",
        "apr april abr avr avril апр ",
        "may mai maj mag mei мая ",
        "jun juni juin giu июн ",
        "jul juli juil lug июл ",
        "aug ago août авг ",
        "sep sept set сен ",
        "oct okt ott out окт ",
        "nov ноя ",
        "dec des dez dic déc дек ",
    };
    char name[NAME_BYTES_MAX];
    size_t length = 0;
    for (; length < sizeof name && (is_letter(at[length]) || (unsigned char)at[length] >= 0x80);
         length++)
        name[length] = is_upper(at[length]) ? (char)(at[length] | 0x20) : at[length];

    *out = (struct timestamp){ .month_name = { at, length } };
    const char *end = length > 0 ? read_after_month(at + length + (at[length] == '.'), out) : NULL;
    for (int i = 0; end != NULL && out->month == 0 && i < (int)COUNT_OF(months); i++)
        out->month = slice_in_list((struct slice){ name, length }, months[i]) ? i + 1 : 0;
    return end;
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
    return at != NULL ? timestamp_parse_zone(at, out) : NULL;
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

    *out = (struct timestamp){};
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
    if ((unsigned char)at[digits] >= 0x80)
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
