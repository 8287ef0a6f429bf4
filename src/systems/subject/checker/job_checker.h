/* Checks the at-most-once and at-least-once properties of the jobs that the user's program reports
 * (see systems/subject/trace/jobs.h).  No job may be finished twice or lost.  A scheduled job may
 * be skipped only if a fault explains it. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"

/* These implement `check` of struct property_info. */
void job_checker_check_repeated(struct monitor *monitor, const struct event *event,
                                enum property property);
void job_checker_check_skipped(struct monitor *monitor, const struct event *event,
                               enum property property);

/* Reports a violation for each skipped job that was not run late by now_us. */
void job_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
/* See monitor_pending_until_us(). */
int64_t job_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* If no job was finished, marks at-most-once as unchecked in *out, which makes the run
 * inconclusive. */
void job_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out);
/* Appends a description of a violated job property.  Returns false if there is nothing to
 * append. */
bool job_checker_describe_violation(enum property property, const struct summary *summary,
                                    struct text *out);
