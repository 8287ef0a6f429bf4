/* Records the user's input during a lesson, so that an experiment can be undone.
 *
 * An experiment is a command that the lesson did not ask for.  The journal records a checkpoint
 * where an experiment begins.  To undo it, the lesson restarts in the simulator, and the journal is
 * replayed up to the checkpoint.
 */
#pragma once

#include <stdint.h>

#include "core/trace/command.h"

struct dashboard;

/* Records a key that the lesson accepted.  Call it before the scenario advances. */
void journal_add_key(const struct dashboard *d, const char *name);
/* Records a user command.  Call it before the command is submitted. */
void journal_add_command(const struct dashboard *d, const struct command *command);
/* Records that an experiment begins now. */
void journal_add_checkpoint(const struct dashboard *d);

/* Returns true if the last checkpoint can be restored.  Returns false if the journal was full, the
 * lesson was started on a running cluster, or the nodes are real-time processes. */
bool journal_can_replay(const struct dashboard *d);
/* Makes the next run replay the journal.  Requires journal_can_replay(). */
void journal_request_replay(void);
/* Starts the replay if one was requested, and otherwise empties the journal.  Call it at the start
 * of every run. */
void journal_begin_run(const struct dashboard *d);
bool journal_is_replaying(void);

/* Applies the next entry if it is due.  The caller must then simulate up to the cluster time
 * *until_us, and call again.  Returns false at the checkpoint, or if the checkpoint cannot be
 * reached. */
bool journal_replay_step(struct dashboard *d, int64_t *until_us);
/* Ends the replay and drops the remaining entries.  If the checkpoint was reached, restores the
 * lesson's view, the selection and the speed, and returns true. */
bool journal_end_replay(struct dashboard *d);
