/* A percentile is the least value that more than this share of all values does not exceed.
 * It is always a value that was measured, so of two in the middle the median is the worse. */
#pragma once

#include <stdint.h>

enum { PERCENTILE_MEDIAN = 50 };

/* Returns its index among `count` values in rising order, or 0 if there are none.  `percent` is
 * from 1 to 99. */
static inline uint64_t percentile_index(uint64_t count, uint64_t percent) {
    return count * percent / 100;
}
