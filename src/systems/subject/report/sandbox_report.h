/* Report sections shared by real systems and services, the two subjects that run in a sandbox of
 * namespaces. */
#pragma once

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

/* Sets the report phrases that both subjects share. */
void sandbox_customize_phrases(struct report_phrases *phrases);
/* Adds tables with the system's version, the run's settings and the servers' settings. */
void sandbox_add_settings(struct document *document, const struct run_record *record);
/* Implements caption() of struct subject_report. */
void sandbox_describe_command(const struct command *command, const struct command_context *context,
                              struct text *out);
/* Implements the shared part of record_event() of struct subject_report. */
bool sandbox_record_event(struct run_record *record, const struct event *event);
/* Writes the JSON members "system", "timeouts" and "client", and the configuration. */
void sandbox_write_setup(const struct finished_run *run, struct writer *out);
