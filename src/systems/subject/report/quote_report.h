/* Formats the server log lines and server exits that are quoted in the result of a failed run.
 * systems/subject/trace/log_quotes.h selects them. */
#pragma once

#include "core/base/text.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

/* Appends the quoted lines; implements quote_logs of struct subject_report. */
void quote_report_describe(const struct finished_run *run, struct text *quotes,
                           struct text *advice);
/* Writes the JSON member `log_lines`, if there are any; see assets/manual/traces.md. */
void quote_report_write_json(const struct finished_run *run, struct writer *out);
