/* Ranges of numbers, and the parts into which work is divided. */
#pragma once

#include <stdint.h>

/* A..B; A alone is A..A. */
struct number_range {
    uint64_t first, last;
};

/* I/N: the I-th of N parts, counted from 1. */
struct shard_number {
    uint64_t index, count;
};
