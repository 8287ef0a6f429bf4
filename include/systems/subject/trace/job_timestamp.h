/* The time for which a job was scheduled, if its name tells that. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct job_timestamp {
    bool is_known;
    int64_t time_us; /* since 1970 or since midnight, so only differences mean anything */
    int64_t unit_us; /* the name is the number time_us / unit_us; 0: it is something else */
};

/* Reads a time of day in the name, as in "2027-01-02T03:40:00Z", or a number at its end that is the
 * Unix time in periods, seconds or milliseconds.  Other numbers may have gaps that mean nothing. */
struct job_timestamp job_timestamp_of(const char *name, int64_t every_us);
