/* Records the user's input during a lesson.  After the user experiments, the lesson restarts in the
 * simulator and the journal is replayed up to the checkpoint where the experiment began. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/command.h"

struct dashboard;

/* Records a key that the lesson accepted.  Call it before the scenario advances. */
void journal_add_key(const struct dashboard *d, const char *name);
/* Records a user command.  Call it before the command is submitted. */
void journal_add_command(const struct dashboard *d, const struct command *command);
/* Records that an experiment begins now. */
void journal_add_checkpoint(const struct dashboard *d);

/* Returns true if the last checkpoint can be restored.  It cannot if the journal was full, the
 * lesson was started on a running cluster, or the nodes are real-time processes. */
bool journal_can_replay(const struct dashboard *d);
/* Makes the next run replay the journal.  Requires journal_can_replay(). */
void journal_request_replay(void);
/* Starts the replay if one was requested, and otherwise empties the journal.  Call it at the start
 * of every run. */
void journal_begin_run(const struct dashboard *d);
bool journal_is_replaying(void);

/* Applies the next entry if it is due, and sets *until_us to the cluster time up to which to
 * simulate before the next call.  Returns false at the checkpoint, or if it cannot be reached. */
bool journal_replay_step(struct dashboard *d, int64_t *until_us);
/* Ends the replay and drops the remaining entries.  If the checkpoint was reached, restores the
 * lesson's view, the selection and the speed, and returns true. */
bool journal_end_replay(struct dashboard *d);
