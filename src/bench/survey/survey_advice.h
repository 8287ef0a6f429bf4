/* A trial of a service in words: what happened, and what to change.
 *
 * Each function takes a trial that is over, and appends whole sentences without line breaks.
 */
#pragma once

#include <stdbool.h>

#include "bench/survey/survey_trial.h"
#include "core/base/text.h"

/* Appends why the service has failed and what to change; or, if it has passed, what a reader should
 * know all the same.  That may be nothing. */
void advice_describe(const struct service_trial *trial, struct text *out);
/* Has it passed a fault that ended before the lock can have moved? */
bool advice_proves_little(const struct service_trial *trial);

/* Appends what happened in TRIAL_FAULT, TRIAL_RECOVERY or TRIAL_LAST_STEP; nothing for a stage that
 * was left out. */
void advice_describe_stage(const struct service_trial *trial, enum trial_stage stage,
                           struct text *out);
/* Returns the last step for a table's cell: "4.9 s", ">30.0 s", "two", or "-" if it was left out.
 */
struct short_text advice_last_step_cell(const struct service_trial *trial);
/* Returns the name of a failure in JSON, such as "split_brain"; NULL for TRIAL_PASSES. */
const char *advice_failure_key(enum trial_failure failure);
