/* Makes the faults of a schedule by hand: aimed(MOMENT_SETTLED, "kill @", TARGET_LEADER). */
#pragma once

#include "base/require.h"
#include "base/text.h"
#include "scenario/schedule.h"

/* It comes after 0.5 P and lasts for 2 P.  Its link is that from B to C. */
static inline struct aimed_fault aimed(enum fault_moment moment, const char *begin,
                                       enum fault_target target) {
    for (int i = 0; i < FAULT_FORM_COUNT; i++) {
        if (text_equal(fault_forms[i].begin, begin))
            return (struct aimed_fault){ &fault_forms[i], target, { 1, 2 }, moment, 5, 20 };
    }

    UNREACHABLE();
}
