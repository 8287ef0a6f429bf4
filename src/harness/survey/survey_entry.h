/* Converts a run of a survey into a result entry (struct entry). */
#pragma once

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "core/scenario/faults.h"
#include "core/trace/header.h"

/* Adds the entry for `run`, whose private_data is a struct survey_row.  The entry is named after
 * run->spec.header.scenario. */
struct entry *survey_entry_add(struct results *results, const struct campaign_run *run);

/* Adds the entry for a row that the file `path` of --expected skips.  Returns NULL if out of
 * memory. */
struct entry *survey_entry_add_skipped(struct results *results, const char *name, const char *path);

/* Widens the table layout in results->total to fit the rows of this fault. */
void survey_entry_widen_table(struct results *results, const struct trace_header *header,
                              const struct fault_template *fault);
