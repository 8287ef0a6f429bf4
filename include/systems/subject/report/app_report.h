/* What the result and the report of a run tell of the user's application.  Without one, these add
 * nothing. */
#pragma once

#include "core/base/text.h"
#include "core/trace/event.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/app.h"

/* Adds a line with what was seen during its worst outage, and the advice of the system's file, if
 * that outage has failed the run or has clearly outlasted the cluster's.  Further lines are about
 * its jobs, its baseline and its exits. */
void app_report_describe(const struct finished_run *run, struct text *out);
/* Adds a line for each fact without which its recovery would look better than it was. */
void app_report_describe_caveats(const struct app *app, struct text *out);
/* Writes the same facts as the member `app`. */
void app_report_write(const struct finished_run *run, struct writer *out);
/* Adds any event to the application's lane and charts in the timeline. */
void app_report_record_event(struct run_record *record, const struct event *event);
