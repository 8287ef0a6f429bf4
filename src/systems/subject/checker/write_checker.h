/* The checker of a real system: the checks for programs, plus checks on its clients' writes and
 * reads. */
#pragma once

#include "core/trace/property.h"
#include "core/checker/unchecked.h"

extern const struct subject_checker system_checker_ops;

/* Reports a violation if the number of lost writes exceeds both the limit and the number already
 * reported. */
void write_checker_check_durability(struct monitor *monitor, const struct event *event,
                                    enum property property);
/* Checks the fresh-reads property.  A stale interval that spans several read-backs is reported
 * once. */
void write_checker_check_fresh_reads(struct monitor *monitor, const struct event *event,
                                     enum property property);

/* Returns the deadline for the clients' read-back, or TIME_DISTANT_PAST if the run need not wait.
 */
int64_t write_checker_read_back_deadline_us(const struct monitor *monitor);

/* Reasons why durability is unchecked. */
extern const struct custom_unchecked_reason unchecked_not_read_back, unchecked_no_data;
