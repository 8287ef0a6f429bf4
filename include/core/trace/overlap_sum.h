/* The total time with two leaders (overlap) between two faults, which --overlap limits.
 *
 * Two overlaps of 0.6 s exceed a limit of 1 s, unless a fault lies between them.  A repair does not
 * reset the total.  An overlap that spans a fault counts in full towards the next total, so that
 * frequent faults cannot hide a long overlap.
 */
#pragma once

#include <stdint.h>

/* Part of the message for a violation by several overlaps; "more than 1 s" follows. */
#define OVERLAP_SUM_TEXT ", and with no fault between them the overlaps add up to"

/* Zero-initialized. */
struct overlap_sum {
    int64_t fault_us;   /* the fault since which overlaps are summed, or 0 */
    int64_t earlier_us; /* total of the overlaps before the latest */
    int64_t latest_us;
};

static inline void overlap_sum_start_next(struct overlap_sum *self) {
    self->earlier_us += self->latest_us;
    self->latest_us = 0;
}

/* Sets the length of the latest overlap as of until_us.  fault_us is the time of the last fault, or
 * 0. */
static inline void overlap_sum_extend(struct overlap_sum *self, int64_t length_us, int64_t until_us,
                                      int64_t fault_us) {
    if (fault_us > self->fault_us && until_us >= fault_us)
        *self = (struct overlap_sum){ .fault_us = fault_us };
    self->latest_us = length_us;
}

static inline int64_t overlap_sum_us(const struct overlap_sum *self) {
    return self->earlier_us + self->latest_us;
}
