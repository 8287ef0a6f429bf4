/* Formats the result of a model check. */
#pragma once

#include "harness/program_model/model_check.h"
#include "campaign/results.h"

/* Sets the reason, notes, incident summary and extra JSON members of `entry` from `check`. */
void model_check_report_fill(const struct model_check *check, struct results *results,
                             struct entry *entry);

/* Appends a line to results->notes for each behavior that the model does not cover, apart from its
 * bounds. */
void model_check_report_limitations(const struct model_check *check, struct results *results);
