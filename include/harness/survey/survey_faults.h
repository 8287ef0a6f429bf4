/* The faults that `survey` injects into real systems (server clusters) and into services (programs
 * that compete for a lock). */
#pragma once

#include "core/base/text.h"
#include "core/scenario/faults.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "systems/subject/scenario/system_faults.h"

enum { SURVEY_FAULTS_MAX = 48, SURVEY_STATEMENTS_BYTES = 192 };

/* Returns the survey fault at `index`, or NULL after the last.  The list covers both real systems
 * and services. */
const struct fault_template *survey_fault_at(int index);
/* Returns the index of a fault for survey_fault_at().  It is below SURVEY_FAULTS_MAX. */
int survey_fault_index(const struct fault_template *self);
/* Returns the distinct fault name at `index`, or NULL after the last. */
const char *survey_fault_name_at(int index);

/* Appends the statements that inject the fault.  If params.target is NULL, the target is
 * self->survey->target, or else the leader. */
void survey_fault_format_injection(const struct fault_template *self, struct fault_params params,
                                   struct text *out);
/* Returns the statements that repair the fault, or "". */
const char *survey_fault_repair(const struct fault_template *self);
/* Returns true if the row may inject a disk fault or cut a node's power, as a forced shutdown does.
 */
bool survey_fault_affects_disks(const struct fault_template *self);
/* Returns the key under which a system's definition file lists the operator procedures for this
 * fault.  is_rolling selects the part of the row in which the nodes restart one by one. */
const char *survey_fault_procedure_key(const struct fault_template *self,
                                       const struct trace_header *header, bool is_rolling);

/* Returns the named fault, or NULL if it does not apply to header->subject (the system under
 * test). */
const struct fault_template *survey_fault_find(const char *name, const struct trace_header *header);
/* Returns the name of a fault's row.  `part` counts from 0; only `link-cut` has several. */
struct short_text survey_row_name(const struct fault_template *self, int part);
/* Returns true if a survey of header->subject can have a row of this name, such as `link-cut-2`,
 * though perhaps only with other options. */
bool survey_row_name_is_valid(const char *name, const struct trace_header *header);
/* Returns why the named fault does not apply.  The text is static, and continues a sentence that
 * begins with `name`. */
const char *survey_fault_unsupported_reason(const char *name, const struct trace_header *header);

/* Appends statements as scenario lines.  The first runs after_us after the previous line.  The
 * others follow immediately unless they have their own time. */
void survey_statements_append(const char *statements, int64_t after_us, struct text *out);
/* Parses scenario lines, which must be valid. */
void survey_statements_parse(const char *lines, struct scenario *out);
