/* Extracts the scheduled time of a job from the job's name. */
#pragma once

#include <stdint.h>

struct job_timestamp {
    bool is_known;
    int64_t time_us; /* since 1970 or since midnight, so only differences are meaningful */
    /* If the whole name is a number, that number is time_us / unit_us.  Otherwise 0. */
    int64_t unit_us;
};

/* Parses a time of day in `name`, as in "2027-01-02T03:40:00Z", or a Unix time at the end of
 * `name`.  The Unix time may count seconds, milliseconds or periods of every_us.  Other numbers are
 * ignored, because a gap in their sequence need not be a skipped job. */
struct job_timestamp job_timestamp_parse(const char *name, int64_t every_us);
