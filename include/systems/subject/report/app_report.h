/* Adds the user's client program (the application, --app) to the result and the report of a run.
 * These functions do nothing if there is no application. */
#pragma once

#include "core/base/text.h"
#include "core/trace/event.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/app.h"

/* Appends a line with observations and advice on the application's worst outage, if that outage
 * failed the run or lasted much longer than the cluster's.  Then appends lines on lost or duplicate
 * jobs, on too little load before the first fault, and on exits of the application. */
void app_report_describe(const struct finished_run *run, struct text *out, struct text *advice);
/* If the application has recovered, appends a line for each sign that the recovery may be
 * incomplete, such as requests that still fail. */
void app_report_describe_caveats(const struct app *app, struct text *out);
/* Writes the application's results as the JSON member `app`. */
void app_report_write(const struct finished_run *run, struct writer *out);
/* Adds an event to the application's lane and charts in the timeline.  Ignores unrelated events. */
void app_report_record_event(struct run_record *record, const struct event *event);
