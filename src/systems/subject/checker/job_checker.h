/* Checks that no job of a service or application is finished twice, lost, or skipped without a
 * fault that explains it. */
#pragma once

#include <stdbool.h>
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

/* Reports the skipped jobs that have not been caught up by now_us. */
void job_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
/* See monitor_pending_until_us(). */
int64_t job_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Makes the run inconclusive if no job was finished. */
void job_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out);
/* Appends a description of a violated job property.  Returns false if there is nothing to
 * append. */
bool job_checker_describe_violation(enum property property, const struct summary *summary,
                                    struct text *out);
