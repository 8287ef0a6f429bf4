#include "logs/stamp.h"

enum { YEAR_FIRST = 1970, YEAR_LAST = 2200, ZONE_MAX_H = 14 };

/* Each of these takes what it reads off *at, and leaves *at alone if that is not there. */

static bool take(const char **at, char c) {
    if (**at != c) return false;
    ++*at;
    return true;
}

static bool take_number(const char **at, int digits, int least, int most, int *out) {
    int value = 0;
    for (int i = 0; i < digits; i++) {
        if (!is_digit((*at)[i])) return false;
        value = value * 10 + ((*at)[i] - '0');
    }
    if (value < least || value > most) return false;
    *at += digits;
    *out = value;
    return true;
}

static bool take_year(const char **at, struct stamp *out) {
    return take_number(at, 4, YEAR_FIRST, YEAR_LAST, &out->year);
}

static bool take_day(const char **at, struct stamp *out) {
    return take_number(at, 2, 1, 31, &out->day) || take_number(at, 1, 1, 9, &out->day);
}

/* One of some names of three letters, with a blank behind it; returns which, from 1; 0: none. */
static int take_name(const char **at, const char *names) {
    const char *word = *at;
    if (!is_upper(word[0]) || !is_lower(word[1]) || !is_lower(word[2]) || word[3] != ' ') return 0;
    for (int i = 1; *names != '\0'; i++, names += 3) {
        if (memcmp(names, word, 3) != 0) continue;
        *at += 4;
        return i;
    }
    return 0;
}

static bool take_month(const char **at, struct stamp *out) {
    out->month = take_name(at, "JanFebMarAprMayJunJulAugSepOctNovDec");
    return out->month != 0;
}

/* ---- times of day and zones ----------------------------------------------------------------- */

static const char *read_clock(const char *at, struct stamp *out) {
    int hour, minute, second;
    if (!take_number(&at, 2, 0, 23, &hour) || !take(&at, ':') ||
        !take_number(&at, 2, 0, 59, &minute) || !take(&at, ':') ||
        !take_number(&at, 2, 0, 60, &second) || is_digit(*at))
        return NULL;
    out->day_us = ((hour * 60 + minute) * 60 + second) * US_PER_S;
    out->grain_us = (int32_t)US_PER_S;
    if ((*at != '.' && *at != ',') || !is_digit(at[1])) return at;
    int32_t part = 0;
    int digits = 0;
    for (at++; digits < 6 && is_digit(*at); at++, digits++) part = part * 10 + (*at - '0');
    static const int32_t grains[] = { 1000000, 100000, 10000, 1000, 100, 10, 1 };
    out->grain_us = grains[digits];
    out->day_us += (int64_t)part * out->grain_us;
    return behind_digits(at);
}

/* "+01:00", "-0700", "+03" */
static const char *read_offset(const char *at, struct stamp *out) {
    const int sign = *at++ == '-' ? -1 : 1;
    int hours, minutes = 0;
    if (!take_number(&at, 2, 0, ZONE_MAX_H, &hours)) return NULL;
    const char *behind_colon = at + (*at == ':');
    if (take_number(&behind_colon, 2, 0, 45, &minutes)) at = behind_colon;
    if (is_wordy(*at) || minutes % 15 != 0) return NULL;
    out->zoned = true;
    out->zone_s = sign * (hours * 60 + minutes) * 60;
    return at;
}

/* Names that stand for several zones (CST, IST, BST) tell nothing, but belong to the stamp. */
static const char *read_zone_name(const char *at, struct stamp *out) {
    enum { SEVERAL = 99 };
    static const struct {
        char name[5];
        int8_t hours;
    } zones[] = { { "UTC", 0 },       { "GMT", 0 },      { "WET", 0 },   { "WEST", 1 },
                  { "CET", 1 },       { "CEST", 2 },     { "EET", 2 },   { "EEST", 3 },
                  { "MSK", 3 },       { "HKT", 8 },      { "JST", 9 },   { "KST", 9 },
                  { "AEST", 10 },     { "AEDT", 11 },    { "NZST", 12 }, { "NZDT", 13 },
                  { "EDT", -4 },      { "EST", -5 },     { "CDT", -5 },  { "MDT", -6 },
                  { "MST", -7 },      { "PDT", -7 },     { "PST", -8 },  { "CST", SEVERAL },
                  { "IST", SEVERAL }, { "BST", SEVERAL } };
    const char *end = at;
    while (is_upper(*end) && end - at < 4) end++;
    if (end - at < 3 || is_wordy(*end) || (end[-1] != 'T' && end - at > 3)) return NULL;
    for (size_t i = 0; i < sizeof zones / sizeof *zones; i++) {
        if (*at != *zones[i].name || !piece_is(piece_between(at, end), zones[i].name)) continue;
        if (out->zoned || zones[i].hours == SEVERAL) return end;
        out->zoned = true;
        out->zone_s = zones[i].hours * 3600;
        return end;
    }
    return NULL;
}

/* Returns what stands behind the zone, if there is one. */
static const char *read_zone(const char *at, struct stamp *out) {
    if (*at == 'Z') {
        out->zoned = true;
        return at + 1;
    }
    const char *sign = at + (*at == ' ');
    const char *end = *sign == '+' || *sign == '-' ? read_offset(sign, out) : NULL;
    if (end != NULL) at = end;
    end = read_zone_name(at + (*at == ' '), out);
    return end != NULL ? end : at;
}

/* ---- the forms ------------------------------------------------------------------------------ */

/* "2024-03-05T07:08:09.250+01:00", "2024/03/05 07:08:09", "2024-03-05 @ 07:08:09.250" */
static const char *read_year_first(const char *at, struct stamp *out) {
    if (!take_year(&at, out)) return NULL;
    const char between = *at++;
    if ((between != '-' && between != '/') || !take_number(&at, 2, 1, 12, &out->month) ||
        !take(&at, between) || !take_number(&at, 2, 1, 31, &out->day))
        return NULL;
    const bool has_t = take(&at, 'T');
    if (!has_t && !take(&at, ' ')) return NULL;
    if (at[0] == '@' && at[1] == ' ') at += 2;
    at = read_clock(at, out);
    if (at == NULL) return NULL;
    if (has_t && (*at == '+' || *at == '-')) out->form = STAMP_SYSLOG;
    return read_zone(at, out);
}

/* Redis: "05 Mar 2024 07:08:09.250", "05 Mar 07:08:09.250" */
static const char *read_day_first(const char *at, struct stamp *out) {
    if (!take_day(&at, out) || !take(&at, ' ') || !take_month(&at, out)) return NULL;
    if (take_year(&at, out) && !take(&at, ' ')) return NULL;
    return read_clock(at, out);
}

/* "Mar  5 07:08:09", "Mar  5 07:08:09 UTC 2024", "Mar 5, 2024 @ 07:08:09.250" */
static const char *read_month_first(const char *at, struct stamp *out) {
    if (!take_month(&at, out)) return NULL;
    (void)take(&at, ' ');
    if (!take_day(&at, out)) return NULL;
    (void)take(&at, ',');
    if (!take(&at, ' ') || (take_year(&at, out) && !take(&at, ' '))) return NULL;
    if (at[0] == '@' && at[1] == ' ') at += 2;
    at = read_clock(at, out);
    if (at == NULL) return NULL;
    out->form = STAMP_SYSLOG;
    at = read_zone(at, out);
    const char *year = at;
    struct stamp dated = *out;
    if (out->year != 0 || !take(&year, ' ') || !take_year(&year, &dated) || is_wordy(*year))
        return at;
    *out = dated;
    out->form = STAMP_PLAIN;
    return year;
}

/* klog: "I0305 07:08:09.250000" */
static const char *read_klog(const char *at, struct stamp *out) {
    const char level = *at++;
    if ((level != 'I' && level != 'W' && level != 'E' && level != 'F') ||
        !take_number(&at, 2, 1, 12, &out->month) || !take_number(&at, 2, 1, 31, &out->day) ||
        !take(&at, ' '))
        return NULL;
    return read_clock(at, out);
}

const char *stamp_read(const char *at, struct stamp *out) {
    if (!is_digit(*at) && !is_upper(*at)) return NULL;
    *out = (struct stamp){ 0 };
    const bool weekday = take_name(&at, "MonTueWedThuFriSatSun") != 0;
    if (is_upper(*at)) return is_digit(at[1]) ? read_klog(at, out) : read_month_first(at, out);
    const size_t digits = (size_t)(behind_digits(at) - at);
    if (digits == 4) {
        at = read_year_first(at, out);
        if (weekday) out->form = STAMP_SYSLOG;
        return at;
    }
    if (at[digits] != ':') return read_day_first(at, out);
    out->form = STAMP_CLOCK;
    at = read_clock(at, out);
    return at != NULL && *at != ':' ? at : NULL;
}

const char *stamp_read_count(const char *at, struct stamp *out) {
    enum { SECOND_DIGITS = 10, US_DIGITS = 16, NS_DIGITS = 19 };
    const char *point = behind_digits(at);
    const char *end = *point == '.' && is_digit(point[1]) ? behind_digits(point + 1) : point;
    const char *behind = end;
    ptrdiff_t whole = point - at;
    if (*end == 'e' || *end == 'E') {
        int exponent;
        behind += end[1] == '+' ? 2 : 1;
        if (!take_number(&behind, 2, 0, NS_DIGITS, &exponent) &&
            !take_number(&behind, 1, 0, 9, &exponent))
            return NULL;
        whole += exponent;
    }
    if (*at < '1' || *at > '4' || whole < SECOND_DIGITS || whole > NS_DIGITS || whole % 3 != 1)
        return NULL;
    *out = (struct stamp){ .year = YEAR_FIRST, .month = 1, .day = 1, .grain_us = 1, .zoned = true };
    for (int digits = 0; digits < US_DIGITS; digits++) {
        if (at == point && at < end) at++;
        out->day_us *= 10;
        if (at < end) out->day_us += *at++ - '0';
        else if (behind == point) out->grain_us *= 10; /* a fraction leaves out its last zeros */
    }
    return behind;
}
