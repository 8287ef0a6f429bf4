/* Converts a run of a survey into a result entry. */
#pragma once

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "core/scenario/faults.h"
#include "core/trace/header.h"

/* Adds the entry for a run whose private data is a struct survey_row.  The header's scenario name
 * is the row name.  Returns NULL if out of memory. */
struct entry *survey_entry_add(struct results *results, const struct campaign_run *run);

/* Widens the table layout in results->total to fit the rows of this fault. */
void survey_entry_widen_table(struct results *results, const struct trace_header *header,
                              const struct fault_template *fault);
