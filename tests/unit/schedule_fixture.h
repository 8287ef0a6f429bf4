/* Makes the faults of a schedule by hand: aimed(MOMENT_SETTLED, "kill", TARGET_LEADER). */
#pragma once

#include "harness/random_faults/schedule.h"
#include "systems/subject/subjects.h"

/* It comes after 0.5 P and lasts for 2 P.  Its link is that from B to C. */
static inline struct aimed_fault aimed(enum fault_moment moment, const char *name,
                                       enum fault_target target) {
    return (struct aimed_fault){ .form = fault_form_named(&subject_system, name),
                                 .target = target,
                                 .link = { 1, 2 },
                                 .moment = moment,
                                 .delay_tenths = 5,
                                 .length_tenths = 20 };
}
