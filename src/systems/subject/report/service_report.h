/* What reports and results show of a service and its store. */
#pragma once

#include "core/base/text.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

extern const struct subject_report service_report;

/* Writes the member `work`: how it was judged, what each lock has cost, and the worst overlap. */
void service_report_write_work(const struct finished_run *run, struct writer *out);
/* Tells of repeated and skipped jobs, and of what was judged. */
void service_report_describe_work(const struct finished_run *run, struct text *notes);
