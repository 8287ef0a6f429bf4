/* The report and result sections of a service and its lock store. */
#pragma once

#include "core/base/text.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

extern const struct subject_report service_report;

/* Writes the JSON member `work`: the measurement method, the metrics of each lock, and the worst
 * overlap. */
void service_report_write_work(const struct finished_run *run, struct writer *out);
/* Appends the repeated and skipped jobs, and how the work was measured. */
void service_report_describe_work(const struct finished_run *run, struct text *notes);
