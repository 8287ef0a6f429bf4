/* Number ranges and shard numbers. */
#pragma once

#include <stdint.h>

/* An inclusive range, written A..B; a single A means A..A. */
struct number_range {
    uint64_t first, last;
};

/* One of `count` parts of a divided workload, written INDEX/COUNT.  The index is 1-based. */
struct shard_number {
    uint64_t index, count;
};
