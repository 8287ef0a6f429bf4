/* Reports how the user's server configuration files (--config) were changed for the test, and which
 * settings were in effect on the servers. */
#pragma once

#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

/* Appends what is known about --config before a run: which node gets each file, how the test
 * cluster differs from the files, and which settings were replaced or omitted. */
void configuration_describe_plan(const struct trace_header *header, struct text *out);
/* Implements describe_setup() of struct subject_report.  Without --config, appends only unexpected
 * facts, such as settings that differ between nodes. */
void configuration_describe(const struct finished_run *run, struct text *out, struct text *altered);
/* Adds the tables of versions, files, changes and settings, omitting empty ones. */
void configuration_add_tables(struct document *document, const struct run_record *record);
/* Writes the JSON members "config", "settings" and "versions", if the run has them. */
void configuration_write_json(const struct finished_run *run, struct writer *out);
