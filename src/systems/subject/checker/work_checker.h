/* The checker of a service, the user's program whose instances compete for a lock.  Extends the
 * checker of node programs with checks on the work that the instances print (see
 * systems/subject/trace/work.h). */
#pragma once

#include <stdint.h>

#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/trace/event.h"

extern const struct subject_checker service_checker_ops;

/* ---- also used for real systems; without --works or --begins, only roles are checked ---- */

/* Initializes the checks.  If the nodes print their work, --overlap limits overlapping work instead
 * of overlapping leadership claims. */
void work_checker_init(struct monitor *monitor);
/* Reports a violation for each lock whose summed overlaps exceed --overlap by now_us.  Each sum is
 * reported once. */
void work_checker_check_overlaps(struct monitor *monitor, int64_t now_us);
/* Checks the role and work deadlines up to now_us. */
void work_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
/* Returns the time until which a run scheduled to end at planned_end_us must continue.  The run
 * waits for the checks on roles and jobs, for the clients to read their writes back, and for any
 * overlap in progress. */
int64_t work_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Marks the single-leader property as unchecked in *out if work_lock_is_undecided(). */
void work_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out);
/* Returns the interval in which machine load could explain `violation`.  Requires a run with
 * --works or --begins. */
struct timed_failure work_checker_timed_failure(const struct monitor *monitor,
                                                const struct event *violation);
/* Checks the rising-tokens property; implements `check` of struct property_info. */
void work_checker_check_tokens(struct monitor *monitor, const struct event *event,
                               enum property property);
#define TOKEN_VIOLATION_TEXT "a fencing token was not higher than all earlier ones"
