/* Checks A1 (application): the user's application recovers soon after the cluster serves, and has
 * no outage beyond `max-downtime`. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/app.h"

/* See property_info.check(). */
void app_checker_event(struct monitor *monitor, const struct event *event, enum property property);
/* See subject_checker.timed_failure_of(). */
struct timed_failure app_checker_timed_failure(const struct monitor *monitor);
/* Returns until when a run that was to end at planned_end_us waits for the application, or
 * TIME_PAST. */
int64_t app_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Returns why a run that ends now has not checked the application, or NULL; static storage. */
const struct custom_unchecked_reason *app_checker_unchecked_reason(const struct app *app,
                                                                   int64_t now_us);
/* Adds how the application has failed, in a run in which it has. */
void app_checker_describe(const struct app_summary *summary, struct text *out);
/* Adds a part of that, the numbers of its worst outage: "its throughput fell from 20/s to 5/s". */
void app_checker_describe_symptom(const struct app_summary *summary, struct text *out);
