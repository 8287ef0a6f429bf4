/* How one line is understood, for `explain --line`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/read/fact.h"

/* How one line is understood. */
struct log_explanation {
    bool stamped;      /* it has a time; else `at`, `zoned`, `dated` and `zone_s` say nothing */
    struct span at;    /* as in `struct fact` */
    bool zoned, dated; /* as in `struct log` */
    bool has_day;      /* else it is a time of day alone */
    int32_t zone_s;
    const char *source;       /* as in `struct log` */
    const char *text;         /* what patterns are matched against; valid until the next line */
    const struct fact *facts; /* one for each rule that counts, without its line; likewise */
    size_t fact_count;
};
