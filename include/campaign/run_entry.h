/* Converts the result of a run to an entry of struct results. */
#pragma once

#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "runtime/session/session.h"

/* Adds an entry for `run` and records which properties the run checked.  Reads only run->order,
 * run->name, run->spec and run->result. */
struct entry *run_entry_add(struct results *results, const struct campaign_run *run,
                            const char *group);

/* Like run_entry_add(), for a session that the caller drives, as if it ended at now_us. */
struct entry *run_entry_add_session(struct results *results, struct session *session,
                                    int64_t now_us, const char *name);

/* Adds the description of the run's setup to the results, and to `entry` unless it is NULL.
 * run_entry_add() already does this. */
void run_entry_add_setup(struct results *results, const struct campaign_run *run,
                         struct entry *entry);

/* Appends the advice that the subject (the system under test) gives for the violated property, if
 * any.  The text is a clause, for use inside a sentence. */
void run_describe_advice(const struct campaign_run *run, struct text *out);
/* Appends the subject's explanation of the result; see subject_report.explain. */
void run_describe_explanation(const struct campaign_run *run, struct text *out,
                              struct text *advice);
/* Appends the location, time and description of a failure. */
void run_failure_describe(const struct run_failure *failure, const struct run_spec *spec,
                          struct text *out);

/* Returns the time of the first failure, advanced to the next full millisecond so that a replay at
 * that time shows the failure.  Returns result->end_us if there is no failure. */
int64_t run_failure_replay_time_us(const struct run_result *result);
