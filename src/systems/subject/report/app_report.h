/* What the result and the report of a run tell of the user's application.  Without one, these add
 * nothing. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/run_record.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/app.h"

/* Adds a line with what was seen during its worst outage, and the advice of the system's file, if
 * that outage has failed the run or has clearly outlasted the cluster's.  Further lines tell of its
 * exits, and of a rhythm that is too slow for an exact downtime.  `is_reason`: the reason of the
 * verdict has told of that outage. */
void app_report_describe(const struct app *app, const struct trace_header *header, bool is_reason,
                         struct text *out);
/* Writes the same facts as the member `app`. */
void app_report_write(const struct app *app, struct writer *out);
/* Brings its lane up to date with record->state. */
void app_report_update_lane(struct run_record *record);
