/* Puts a run of a survey into words. */
#pragma once

#include "campaign/campaign.h"
#include "campaign/results.h"

/* run->own is its struct survey_row, and the header's scenario names the row of the table.
 * Returns NULL without memory. */
struct entry *survey_entry_add(struct results *results, const struct campaign_run *run);
/* Adds the entry of a fault that is not judged, because the service fails even without it. */
void survey_entry_add_skipped(struct results *results, const char *fault, uint64_t position);
