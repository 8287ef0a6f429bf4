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
void judge_repeated_jobs(struct monitor *monitor, const struct event *event,
                         enum property property);
void judge_skipped_jobs(struct monitor *monitor, const struct event *event, enum property property);

/* Reports the skipped jobs that have not been caught up by now_us. */
void judge_jobs_time(struct monitor *monitor, int64_t now_us);
/* See monitor_open_us(). */
int64_t judge_jobs_open_us(const struct monitor *monitor, int64_t asked_us);
/* Keeps a run from passing in which no job was finished. */
void judge_jobs_unjudged(const struct monitor *monitor, struct unjudged *out);
/* See `describe_breach` in struct subject_judge. */
bool judge_jobs_describe_breach(enum property property, const struct summary *summary,
                                struct text *out);
