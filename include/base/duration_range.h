/* A duration that is known only to lie between two bounds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/text.h"

struct duration_range {
    int64_t least_us, most_us; /* most_us TIME_NEVER: it has no upper bound */
    bool assumed;              /* it holds only if the clocks agree */
};

/* Writes "5.4 to 7.3 s", "up to 40 ms" or "at least 3 min 38 s".  The ends are rounded outwards; if
 * they are very close, their middle is written instead. */
void duration_range_describe(struct duration_range range, struct text *out);
/* Returns the unit to which a duration of this size is rounded: a millisecond, a tenth of a second,
 * a second or a minute. */
int64_t duration_grain_us(int64_t us);
