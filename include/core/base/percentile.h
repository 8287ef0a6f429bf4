/* Percentiles by the nearest rank: the least value that this share of all values does not exceed.
 * It is always a value that was measured, so of two in the middle the median is the lower. */
#pragma once

#include <stdint.h>

enum { PERCENTILE_MEDIAN = 50 };

/* Returns its index among `count` values in rising order, or 0 if there are none.  `percent` is
 * from 1 to 100. */
static inline uint64_t percentile_index(uint64_t count, uint64_t percent) {
    return count > 0 ? (count * percent - 1) / 100 : 0;
}
