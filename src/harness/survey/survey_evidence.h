/* Formats the evidence of a row's phases, as text and as JSON. */
#pragma once

#include "harness/survey/survey_row.h"
#include "core/base/text.h"
#include "runtime/io/writer.h"

#define SURVEY_TIMEOUT_ADVICE "to wait longer, use --set wait-timeout=DUR"

extern const char *const survey_phase_names[SURVEY_PHASE_COUNT];

/* Appends a clause on the evidence that a phase has found or is missing. */
void evidence_describe(const struct survey_row *row, enum survey_phase phase, struct text *out);
/* Like evidence_describe(), prefixed with the name and result of the phase. */
void evidence_describe_labelled(const struct survey_row *row, enum survey_phase phase,
                                struct text *out);
/* Appends a line for each operator action that has run. */
void evidence_describe_procedures(const struct survey_row *row, struct text *out);
/* Appends a line with the option that can decide an inconclusive phase. */
void evidence_advise(const struct survey_row *row, enum survey_phase phase, struct text *out);

/* Writes the JSON members `impact` and `phases` of the row; see assets/manual/traces.md. */
void evidence_write_json(const struct survey_row *row, struct writer *out);
