/* What the words of `survives` (core/trace/survives.h) stand for, and how they are told. */
#pragma once

#include "core/base/text.h"
#include "core/trace/command.h"

/* These return the set of faults that a program must survive to be given such statements, one on
 * each line and as in a struct fault_template; or such a command. */
unsigned waiver_faults_of_statements(const char *statements);
unsigned waiver_faults_of_command(const struct command *command);

/* Adds "pauses and crashes". */
void waiver_add_faults(unsigned faults, struct text *out);

/* Adds the member of `init_ok` that names these faults, each with `prefix` before its word. */
void waiver_add_json_field(unsigned faults, const char *prefix, struct text *out);

/* Adds a line on how to waive those faults of a failure that TCP rules out, if it has any. */
void waiver_add_advice(unsigned faults, struct text *out);
