/* Puts a run of a survey into words. */
#pragma once

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "core/scenario/faults.h"
#include "core/trace/header.h"

/* run->own is its struct survey_row, and the header's scenario names the row of the table.
 * Returns NULL without memory. */
struct entry *survey_entry_add(struct results *results, const struct campaign_run *run);

/* Widens the table in results->total, so that it can show the rows of this fault. */
void survey_entry_widen_table(struct results *results, const struct trace_header *header,
                              const struct fault_template *fault);
