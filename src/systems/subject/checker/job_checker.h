/* Checks that no job of a service or an application is finished twice, and that none is skipped
 * without an excuse, or lost. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"

/* See `check` in struct property_info. */
void job_checker_repeated(struct monitor *monitor, const struct event *event,
                          enum property property);
void job_checker_skipped(struct monitor *monitor, const struct event *event,
                         enum property property);

/* Reports the skipped jobs that have not been caught up by now_us. */
void job_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
/* See monitor_pending_until_us(). */
int64_t job_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Keeps a run from passing in which no job was finished. */
void job_checker_unchecked(const struct monitor *monitor, struct unchecked *out);
/* See `describe_violation` in struct subject_checker. */
bool job_checker_describe_violation(enum property property, const struct summary *summary,
                                    struct text *out);
