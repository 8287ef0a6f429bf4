/* Checks the `application` property.  The user's client program (--app) must recover soon after the
 * cluster does, and must have no outage longer than --max-downtime. */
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

/* Implements `check` of struct property_info. */
void app_checker_handle_event(struct monitor *monitor, const struct event *event,
                              enum property property);
/* Returns the interval in which machine load could explain the application's failure. */
struct timed_failure app_checker_timed_failure(const struct monitor *monitor);
/* Returns the time until which the run must continue to see whether the application recovers.
 * Returns TIME_DISTANT_PAST if the run can end at planned_end_us. */
int64_t app_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Returns why the application would be unchecked if the run ended now (static storage), or NULL. */
const struct custom_unchecked_reason *app_checker_unchecked_reason(const struct app *app,
                                                                   int64_t now_us);
/* Appends a description of the application's failure.  Requires that it has failed. */
void app_checker_describe(const struct app_summary *summary, struct text *out);
/* Appends the metrics of the worst outage: "its throughput fell from 20/s to 5/s". */
void app_checker_describe_symptom(const struct app_summary *summary, struct text *out);
