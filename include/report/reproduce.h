/* Generates the commands that reproduce a run.  A scenario that is not built in is embedded as a
 * here-document, since the reader of a report does not have the file. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/run_record.h"

/* Adds `command` as a code block.  If `scenario` is not NULL, the command must read it from
 * stdin. */
void reproduce_add_command(struct document *document, const char *command,
                           const struct scenario *scenario);
/* Adds a note on how exactly a run with this header can be reproduced. */
void reproduce_add_note(struct document *document, const struct trace_header *header);

/* Adds a shell command that injects the recorded faults again at their original times.  If that is
 * impossible, adds the reason instead. */
void reproduce_add_recorded(struct document *document, const struct run_record *record);

/* Appends the command line that runs the scenario `source` with `seed` and one --with
 * `configuration`, which may be NULL.  `program` is as in struct command_line_edits. */
void reproduce_format_seed_command(const struct command_line *line, const char *source,
                                   const char *configuration, uint64_t seed,
                                   const struct settings *program, struct text *out);
/* Adds the command line that reruns `scenario`.  A built-in scenario is referred to by name, and
 * its steps are listed.  Any other scenario is embedded. */
void reproduce_add_scenario(struct document *document, const struct command_line *line,
                            const char *source, const char *configuration,
                            const struct scenario *scenario, const struct trace_header *header);

/* ---- scenario files ---- */

/* Converts a time in the run to scenario time, which begins at EVENT_READY (the end of warm-up).
 * Except in the simulator, the result is rounded down to milliseconds. */
int64_t reproduce_scenario_us(const struct state *state, const struct trace_header *header,
                              int64_t t_us);

/* Returns why the recorded commands would not reproduce the run, or NULL if they would. */
const char *reproduce_unavailable_reason(const struct run_record *record);

/* Print a scenario file with all settings of a run.  reproduce_print_scenario() prints the original
 * statements, and reproduce_print_recorded() the recorded commands. */
void reproduce_print_scenario(FILE *out, const struct scenario *scenario,
                              const struct trace_header *header);
void reproduce_print_recorded(FILE *out, const struct run_record *record);

/* Appends the command line that runs the scenario file `path` for at least `duration_us`. */
void reproduce_format_file_command(const struct trace_header *header, const char *path,
                                   int64_t duration_us, struct text *out);
