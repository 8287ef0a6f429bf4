/* Judges a service: like a program, and by its work. */
#pragma once

#include <stdint.h>

#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/trace/event.h"

extern const struct subject_checker service_checker_ops;

/* ---- parts of it for a real system; without lines of work they go by the roles alone ---- */

/* Where work is seen, --overlap limits that, and no longer the claims to lead. */
void work_checker_begin(struct monitor *monitor);
/* Reports, once, each sum of overlaps that is too long by now_us. */
void work_checker_overlaps(struct monitor *monitor, int64_t now_us);
/* Checks the deadlines of the roles and of the work. */
void work_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
/* The run goes on for the roles, for reading back, and for an overlap that had begun by
 * planned_end_us.
 */
int64_t work_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Only for a run that has lines of work. */
struct timed_failure work_checker_timed_failure(const struct monitor *monitor,
                                                const struct event *violation);
/* The check of T1 (rising tokens); see struct property_info. */
void work_checker_tokens(struct monitor *monitor, const struct event *event,
                         enum property property);
#define TOKEN_VIOLATION_TEXT "a fencing token was not higher than all before it"
