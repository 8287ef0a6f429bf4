/* Maps statements to the fault classes of `survives` (core/trace/survives.h), and formats them. */
#pragma once

#include "core/base/text.h"
#include "core/trace/command.h"

/* Return the fault classes that a program must tolerate for these newline-separated statements (as
 * in a struct fault_template), or for this command. */
unsigned waiver_faults_of_statements(const char *statements);
unsigned waiver_faults_of_command(const struct command *command);

/* Appends a list such as "pauses and crashes". */
void waiver_append_faults(unsigned faults, struct text *out);

/* Appends the `survives` field of `init_ok` for `faults`, with `prefix` before each name. */
void waiver_append_json_field(unsigned faults, const char *prefix, struct text *out);

/* Appends a line on how to waive those of `faults` that TCP rules out, if there are any. */
void waiver_append_advice(unsigned faults, struct text *out);
