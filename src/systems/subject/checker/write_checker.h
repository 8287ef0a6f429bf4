/* The checker of a real system, a database or server cluster that is run through an adapter.
 * Extends the checker of node programs with checks on the clients' writes and reads.  In a
 * read-back, started by the scenario command `read`, the clients verify that their acknowledged
 * writes still exist. */
#pragma once

#include "core/trace/property.h"
#include "core/checker/unchecked.h"

extern const struct subject_checker system_checker_ops;

/* Reports a violation if the number of lost writes exceeds both --max-lost and the number already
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

extern const struct custom_unchecked_reason unchecked_not_read_back, unchecked_no_data;

/* Marks a durability property as unchecked if a power loss has kept data that it might have
 * destroyed.  A violation stands anyway. */
void write_checker_note_kept_data(const struct monitor *monitor, enum property property,
                                  struct unchecked *out);
