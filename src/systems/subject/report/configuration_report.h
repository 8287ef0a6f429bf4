/* Tells what was changed in the user's configuration, and which settings the server had. */
#pragma once

#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

/* Adds what is known of --config before a run, as lines: which node gets each file, where the
 * cluster differs from what the files describe, and what was replaced or left out. */
void configuration_describe_plan(const struct trace_header *header, struct text *out);
/* The describe_setup() of real systems and services.  Without --config it adds only what is
 * unexpected, such as a difference between the nodes. */
void configuration_describe(const struct finished_run *run, struct text *out);
/* Adds a table of the changes and one of the settings, unless they would be empty. */
void configuration_add_tables(struct document *document, const struct run_record *record);
/* Writes the members "config", "settings" and "versions", if the run has them. */
void configuration_write(const struct finished_run *run, struct writer *out);
