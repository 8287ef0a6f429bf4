/* The rows of the table of faults that `survey` plays, and for whom. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/scenario/faults.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "systems/subject/scenario/faults.h"

enum { SURVEY_FAULTS_MAX = 48, SURVEY_STATEMENTS_BYTES = 192 };

/* Returns the nth, of real systems and services together, or NULL after the last. */
const struct fault_template *survey_fault_at(int nth);
/* The reverse of that; it is below SURVEY_FAULTS_MAX. */
int survey_fault_index(const struct fault_template *self);
/* Returns the nth of their different names, or NULL after the last. */
const char *survey_fault_name(int nth);

/* Adds the statements that begin it.  words.target may be NULL, for that of the table. */
void survey_fault_format_injection(const struct fault_template *self, struct fault_params params,
                                   struct text *out);
/* Returns the statements that repair it, or "". */
const char *survey_fault_repair(const struct fault_template *self);
/* Returns the name under which a system's file lists the operator's procedures for this fault.
 * is_rolling: for the part of its row in which the nodes restart in turn. */
const char *survey_fault_procedure_key(const struct fault_template *self, bool is_rolling);

/* Returns the fault of this name for the subject of the header, or NULL if that has none. */
const struct fault_template *survey_fault_find(const char *name, const struct trace_header *header);
/* Returns why it has none, to follow the name in a sentence; static storage. */
const char *survey_fault_unsupported_reason(const char *name, const struct trace_header *header);

/* Appends statements as lines of a scenario.  The first comes after_us after the line above, and
 * the others follow at once, unless they begin with a time of their own. */
void survey_statements_add(const char *statements, int64_t after_us, struct text *out);
/* Parses such lines, which must be valid. */
void survey_statements_parse(const char *lines, struct scenario *out);
