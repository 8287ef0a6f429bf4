/* Puts the result of a run into words, as an entry of the results. */
#pragma once

#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "runtime/session/session.h"

/* Adds the entry, and notes what the run has checked.  Of `run` it reads the place, the name, the
 * spec and the result.  Returns NULL without memory. */
struct entry *run_entry_add(struct results *results, const struct campaign_run *run,
                            const char *group);

/* Likewise for a session that the caller drives, as if it ended at now_us. */
struct entry *run_entry_add_session(struct results *results, struct session *session,
                                    int64_t now_us, const char *name);

/* Adds to results->setup, as both of these do, for a run that may get no entry. */
void run_entry_add_setup(struct results *results, const struct campaign_run *run);

/* Appends what the subject advises against the failure of a run, if anything, as a clause. */
void run_describe_advice(const struct campaign_run *run, struct text *out);
/* Adds the lines of subject_report.explain(). */
void run_explain(const struct campaign_run *run, struct text *out);
/* Writes where and when something has failed, and what. */
void run_failure_describe(const struct run_failure *failure, const struct run_spec *spec,
                          struct text *out);

/* Returns the millisecond after the first failure, at which a replay shows it; else the end. */
int64_t run_failure_shown_us(const struct run_result *result);
