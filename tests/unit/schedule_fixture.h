/* Builds the faults of a schedule by hand: fault_at(TRIGGER_STABLE, "kill", TARGET_LEADER). */
#pragma once

#include "harness/random_faults/schedule.h"
#include "systems/subject/system_subjects.h"

/* The fault starts after 0.5 P and lasts for 2 P.  A link fault affects the link from B to C. */
static inline struct scheduled_fault fault_at(enum fault_trigger trigger, const char *name,
                                              enum fault_target target) {
    return (struct scheduled_fault){ .definition = fault_template_by_name(&subject_system, name),
                                     .target = target,
                                     .link = { 1, 2 },
                                     .trigger = trigger,
                                     .delay_tenths = 5,
                                     .duration_tenths = 20 };
}
