/* Formats what was observed in each phase of a survey row (struct phase_evidence), as text and as
 * JSON. */
#pragma once

#include "harness/survey/survey_row.h"
#include "core/base/text.h"
#include "runtime/io/writer.h"

#define SURVEY_TIMEOUT_ADVICE "to wait longer, use --set wait-timeout=DUR"

extern const char *const survey_phase_names[SURVEY_PHASE_COUNT];

/* Appends a clause that states why the phase passed, failed or was skipped. */
void evidence_describe(const struct survey_row *row, enum survey_phase phase, struct text *out);
/* Like evidence_describe(), prefixed with the name and result of the phase. */
void evidence_describe_labelled(const struct survey_row *row, enum survey_phase phase,
                                struct text *out);
/* Appends a line for each round of a repeated failover that has passed. */
void evidence_describe_rounds(const struct survey_row *row, struct text *out);
/* Appends a line for each operator procedure that ran during the row. */
void evidence_describe_procedures(const struct survey_row *row, struct text *out);
/* If the phase is inconclusive, appends a line that names the option that could make it
 * conclusive. */
void evidence_advise(const struct survey_row *row, enum survey_phase phase, struct text *out);

/* Appends how the server could evade the row's disk fault.  Returns false if it could not. */
bool evidence_describe_bypass(const struct survey_row *row, struct text *out);
/* Writes the JSON members `impact`, `passed_rounds` and `phases` of the row; see
 * assets/manual/traces.md. */
void evidence_write_json(const struct survey_row *row, struct writer *out);
