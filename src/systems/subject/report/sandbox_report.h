/* What the reports of real systems and of services have in common. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"

/* Sets the phrases that hold for both. */
void sandbox_customize_phrases(struct report_phrases *phrases);
/* Adds the version of the system, the settings of the run, and then those of the system. */
void sandbox_add_settings(struct document *document, const struct run_record *record);
/* The caption() of both. */
void sandbox_caption(const struct command *command, const struct command_context *scene,
                     struct text *out);
/* What the record_event() of both has in common. */
bool sandbox_record_event(const struct run_record *record, const struct event *event);
/* Writes the members "system", "timeouts" and "client", and those of the configuration. */
void sandbox_write_setup(const struct finished_run *run, struct writer *out);
