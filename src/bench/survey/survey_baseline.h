/* The words for the row of a service that has no fault. */
#pragma once

#include "bench/survey/survey_advice.h"
#include "bench/survey/survey_trial.h"

/* Like advice_describe().  `verdict` is the reason that the judges have given for a failure, or
 * NULL if the run has passed. */
void baseline_describe(const struct service_trial *trial, const char *verdict, struct advice *out);
