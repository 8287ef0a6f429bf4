/* What --overlap limits: the sum of the overlaps from one fault to the next.
 *
 * A repair is no fault.  An overlap that goes on through a fault counts in full towards the next
 * sum, so that frequent faults cannot hide a long one. */
#pragma once

#include <stdint.h>

/* For a violation by several overlaps; "more than 1 s" follows. */
#define OVERLAP_SUM_TEXT ", and with no fault between them the overlaps add up to"

/* It begins all zero. */
struct overlap_sum {
    int64_t fault_us;   /* since which it counts; 0: since the start */
    int64_t earlier_us; /* the overlaps before the latest */
    int64_t latest_us;
};

/* Another overlap begins. */
static inline void overlap_sum_next(struct overlap_sum *self) {
    self->earlier_us += self->latest_us;
    self->latest_us = 0;
}

/* The latest overlap has this length by until_us.  fault_us is the time of the last fault, or 0. */
static inline void overlap_sum_extend(struct overlap_sum *self, int64_t length_us, int64_t until_us,
                                      int64_t fault_us) {
    if (fault_us > self->fault_us && until_us >= fault_us)
        *self = (struct overlap_sum){ .fault_us = fault_us };
    self->latest_us = length_us;
}

static inline int64_t overlap_sum_us(const struct overlap_sum *self) {
    return self->earlier_us + self->latest_us;
}
