/* Converts the result of a run to a results entry. */
#pragma once

#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "runtime/session/session.h"

/* Adds an entry for `run` and records which properties it checked.  Reads only the run's order,
 * name, spec and result.  Returns NULL if out of memory. */
struct entry *run_entry_add(struct results *results, const struct campaign_run *run,
                            const char *group);

/* Like run_entry_add(), for a session that the caller drives, as if it ended at now_us. */
struct entry *run_entry_add_session(struct results *results, struct session *session,
                                    int64_t now_us, const char *name);

/* Adds the run's setup lines to results->setup.  Only needed for a run that gets no entry. */
void run_entry_add_setup(struct results *results, const struct campaign_run *run);

/* Appends the subject's advice for a failed run, if any, as a clause. */
void run_describe_advice(const struct campaign_run *run, struct text *out);
/* Appends the subject's explanation of the run, as lines. */
void run_describe_explanation(const struct campaign_run *run, struct text *out);
/* Appends the location, time and description of a failure. */
void run_failure_describe(const struct run_failure *failure, const struct run_spec *spec,
                          struct text *out);

/* Returns the time at which a replay shows the first failure (the next full millisecond), or the
 * end time if there is no failure. */
int64_t run_failure_replay_time_us(const struct run_result *result);
