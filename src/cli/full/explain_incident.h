/* Formats the incident summary of a whole run, as text or JSON.  The summary is a list of steps,
 * such as faults and leader changes, taken from a finished run_record. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/incident_text.h"
#include "report/run_record.h"
#include "runtime/io/writer.h"

enum { EXPLAIN_INCIDENT_BYTES = (RECORD_LIST_MAX + 1) * INCIDENT_SENTENCE_BYTES };

void explain_incident_append_all(const struct run_record *record, struct text *out);

/* Appends at most lines_max lines.  If the steps do not fit, appends only the faults, leader
 * changes and highlighted steps near focus_us. */
void explain_incident_append_around(const struct run_record *record, int64_t focus_us,
                                    int lines_max, struct text *out);

/* Writes every step as members of the current JSON object.  `record` is a struct run_record. */
void explain_incident_write_json(const void *record, struct writer *out);
