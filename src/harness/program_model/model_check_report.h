/* Puts the result of a check into words. */
#pragma once

#include "harness/program_model/model_check.h"
#include "campaign/results.h"

/* Replaces the reason, remarks, story and facts of an entry. */
void model_check_report_fill(const struct model_check *check, struct results *results,
                             struct entry *entry);

/* Adds to the notes what the model leaves out, beside what its bounds say. */
void model_check_report_limitations(const struct model_check *check, struct results *results);
