/* The story of a whole run, as lines and as JSON.  The record must have ended. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/incident_text.h"
#include "report/run_record.h"
#include "runtime/io/writer.h"

enum { EXPLAIN_INCIDENT_BYTES = (RECORD_LIST_MAX + 1) * INCIDENT_SENTENCE_BYTES };

/* Adds every step. */
void explain_incident_full(const struct run_record *record, struct text *out);

/* Adds at most lines_max lines.  If not all steps fit, it keeps the faults, the changes of leader
 * and the damage, and of these the ones around focus_us. */
void explain_incident_around(const struct run_record *record, int64_t focus_us, int lines_max,
                             struct text *out);

/* Writes every step, as members of an object.  `record` is a struct run_record. */
void explain_incident_write(const void *record, struct writer *out);
