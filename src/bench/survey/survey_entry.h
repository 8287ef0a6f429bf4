/* Puts a run of a survey into words. */
#pragma once

#include "campaign/campaign.h"
#include "campaign/results.h"

/* run->own is its struct survey_row, and the header's scenario names the row of the table.
 * Returns NULL without memory. */
struct entry *survey_entry_add(struct results *results, const struct campaign_run *run);
