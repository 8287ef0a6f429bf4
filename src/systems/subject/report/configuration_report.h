/* Tells what was changed in the user's configuration, and which settings the server had. */
#pragma once

#include "core/base/text.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/configuration.h"

/* Adds a line for what was replaced in each file, and one for what was left out of it. */
void configuration_describe_changes(const struct config_changes *changes, struct text *out);
/* The describe_setup() of real systems and services.  It adds nothing without --config. */
void configuration_describe(const struct ended_run *run, struct text *out);
/* Adds a table of the changes and one of the settings, unless they would be empty. */
void configuration_add_tables(struct document *document, const struct run_record *record);
/* Writes the members "config" and "settings", if the run has them. */
void configuration_write(const struct ended_run *run, struct writer *out);
