/* Finds a time in the name of a job. */
#include "systems/subject/trace/job_timestamp.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"

/* The Unix times of the years 2023 and 2049.  A wider range would make the unit ambiguous. */
#define EARLIEST_US (INT64_C(1700000000) * US_PER_S)
#define LATEST_US (INT64_C(2500000000) * US_PER_S)

static bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/* Returns the value of the two digits at `at`, or -1. */
static int64_t two_digits(const char *at) {
    return is_digit(at[0]) && is_digit(at[1]) ? (at[0] - '0') * 10 + (at[1] - '0') : -1;
}

/* Reads HH:MM, HH:MM:SS or HH:MM:SS.FFF. */
static bool read_time_of_day(const char *at, int64_t *out_us) {
    if (two_digits(at) < 0 || at[2] != ':' || two_digits(at + 3) < 0 || is_digit(at[5]))
        return false;

    *out_us = (two_digits(at) * 60 + two_digits(at + 3)) * 60 * US_PER_S;
    at += strlen("HH:MM");
    if (*at != ':' || two_digits(at + 1) < 0)
        return true;

    *out_us += two_digits(at + 1) * US_PER_S;
    at += strlen(":SS");
    if (*at++ != '.')
        return true;

    for (int64_t unit_us = US_PER_S / 10; is_digit(*at); unit_us /= 10)
        *out_us += (*at++ - '0') * unit_us;
    return true;
}

struct job_timestamp job_timestamp_parse(const char *name, int64_t every_us) {
    const char *digits = name;
    int64_t value;
    for (const char *at = name; *at != '\0'; at++) {
        if (read_time_of_day(at, &value))
            return (struct job_timestamp){ .is_known = true, .time_us = value };
        if (!is_digit(*at))
            digits = at + 1;
    }

    const int64_t units_us[] = { every_us, US_PER_S, US_PER_MS };
    const bool is_number = text_parse_int(digits, strlen(digits), &value);
    for (size_t i = 0; i < COUNT_OF(units_us) && is_number; i++) {
        if (value > EARLIEST_US / units_us[i] && value < LATEST_US / units_us[i])
            return (struct job_timestamp){ true, value * units_us[i],
                                           digits == name ? units_us[i] : 0 };
    }

    return (struct job_timestamp){ .is_known = false };
}
