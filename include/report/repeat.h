/* The commands that repeat a run.  A scenario that is not built in is part of its command, as a
 * here-document, since the reader of a report does not have the file. */
#pragma once

#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/run_record.h"

/* Adds a command as code.  With a scenario, which may be NULL, the command must read it from
 * stdin. */
void repeat_add_command(struct document *document, const char *command,
                        const struct scenario *scenario);
/* Likewise, for the lines of a scenario, each of which ends with a newline. */
void repeat_add_command_with_lines(struct document *document, const char *command,
                                   const char *lines);
/* Adds a table of the steps of a scenario that a run with this header plays, with real times. */
void repeat_add_steps(struct document *document, const struct scenario *scenario,
                      const struct trace_header *header);
/* Adds a remark on how exactly a run with this header can be repeated. */
void repeat_add_remark(struct document *document, const struct trace_header *header);

/* Adds a command that gives the recorded commands again at their times, or says why there is
 * none. */
void repeat_add_recorded(struct document *document, const struct run_record *record);
