/* Formats the result of a model check. */
#pragma once

#include "harness/program_model/model_check.h"
#include "campaign/results.h"

/* Replaces the reason, notes, incident summary and facts of `entry`. */
void model_check_report_fill(const struct model_check *check, struct results *results,
                             struct entry *entry);

/* Appends to the notes of `results` what the model omits, apart from its bounds. */
void model_check_report_limitations(const struct model_check *check, struct results *results);
