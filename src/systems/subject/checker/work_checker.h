/* The checker of a service: the checks for programs, plus checks on the work that its instances
 * print. */
#pragma once

#include <stdint.h>

#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/trace/event.h"

extern const struct subject_checker service_checker_ops;

/* ---- also used for real systems; without work lines these use only the roles ---- */

/* Initializes the checks.  If the nodes print their work, --overlap limits overlapping work instead
 * of overlapping leadership claims. */
void work_checker_init(struct monitor *monitor);
/* Reports each overlap total that exceeds the limit by now_us, once. */
void work_checker_check_overlaps(struct monitor *monitor, int64_t now_us);
/* Checks the role and work deadlines up to now_us. */
void work_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
/* Returns the time until which a run scheduled to end at planned_end_us must continue to decide the
 * role checks, the read-back, the jobs and any overlap in progress. */
int64_t work_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Returns the interval in which machine load could explain `violation`.  Requires a run with work
 * lines. */
struct timed_failure work_checker_timed_failure(const struct monitor *monitor,
                                                const struct event *violation);
/* Checks the rising-tokens property; implements `check` of struct property_info. */
void work_checker_check_tokens(struct monitor *monitor, const struct event *event,
                               enum property property);
#define TOKEN_VIOLATION_TEXT "a fencing token was not higher than all before it"
