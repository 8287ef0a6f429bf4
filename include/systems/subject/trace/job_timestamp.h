/* Extracts the scheduled time of a job from its name. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct job_timestamp {
    bool is_known;
    int64_t time_us; /* since 1970 or since midnight, so only differences are meaningful */
    int64_t unit_us; /* the name is the number time_us / unit_us; 0 if it is not a number */
};

/* Parses a time of day in `name`, as in "2027-01-02T03:40:00Z", or a trailing Unix time in periods,
 * seconds or milliseconds.  Other numbers are ignored, because gaps in them may be meaningless. */
struct job_timestamp job_timestamp_parse(const char *name, int64_t every_us);
