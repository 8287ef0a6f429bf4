/* Percentiles without interpolation: the result is always a measured value.  The median of an even
 * number of values is the higher of the middle two. */
#pragma once

#include <stdint.h>

enum { PERCENTILE_MEDIAN = 50 };

/* Returns the index of a percentile (1 to 99) among `count` values sorted in ascending order, or 0
 * if there are none. */
static inline uint64_t percentile_index(uint64_t count, uint64_t percent) {
    return count * percent / 100;
}
