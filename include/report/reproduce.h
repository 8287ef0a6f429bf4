/* The commands that repeat a run.  A scenario that is not built in is part of its command, as a
 * here-document, since the reader of a report does not have the file. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/run_record.h"

/* Adds a command as code.  With a scenario, which may be NULL, the command must read it from
 * stdin. */
void reproduce_add_command(struct document *document, const char *command,
                           const struct scenario *scenario);
/* Adds a remark on how exactly a run with this header can be repeated. */
void reproduce_add_note(struct document *document, const struct trace_header *header);

/* Adds a command that gives the recorded commands again at their times, or says why there is
 * none. */
void reproduce_add_recorded(struct document *document, const struct run_record *record);

/* Writes the command line for one of its scenarios, one --with or NULL, and one seed.
 * `program` is as in struct command_line_edits. */
void reproduce_describe_seed(const struct command_line *line, const char *source,
                             const char *configuration, uint64_t seed,
                             const struct settings *program, struct text *out);
/* Adds that command with the scenario, or with the steps of one that is built in. */
void reproduce_add_scenario(struct document *document, const struct command_line *line,
                            const char *source, const char *configuration,
                            const struct scenario *scenario, const struct trace_header *header);

/* ---- as a file ---- */

/* Returns the time in a scenario of t_us in the run.  A scenario's time begins when the cluster is
 * ready.  Only the simulator is exact, so other times are rounded down to milliseconds. */
int64_t reproduce_scenario_us(const struct state *state, const struct trace_header *header,
                              int64_t t_us);

/* Returns why the commands of a record would not repeat its run, or NULL if they would. */
const char *reproduce_unavailable_reason(const struct run_record *record);

/* Print a scenario with all the settings of a run: the one that it played, or its commands.
 * False: there is no memory. */
bool reproduce_print_scenario(FILE *out, const struct scenario *scenario,
                              const struct trace_header *header);
void reproduce_print_recorded(FILE *out, const struct run_record *record);

/* Writes the command that plays such a file, for at least for_us. */
void reproduce_describe_file(const struct trace_header *header, const char *path, int64_t for_us,
                             struct text *out);
