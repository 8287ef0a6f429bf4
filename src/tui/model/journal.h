/* The journal of what the reader of a lesson has done.  After an experiment the lesson restarts in
 * the simulator, and the journal is replayed up to the checkpoint at which the experiment began. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/command.h"

struct dashboard;

/* Records a key that the lesson has taken.  Call it before the player advances. */
void journal_add_key(const struct dashboard *d, const char *name);
/* Records a command of the reader.  Call it before the command is submitted. */
void journal_add_command(const struct dashboard *d, const struct command *command);
/* Records that an experiment begins now. */
void journal_add_checkpoint(const struct dashboard *d);

/* Can the last checkpoint be restored?  Not if the journal was full, if the lesson was started on
 * a running cluster, or if its nodes are processes that run in real time. */
bool journal_can_replay(const struct dashboard *d);
/* Makes the next run replay the journal.  Requires journal_can_replay(). */
void journal_request_replay(void);
/* Call it at the start of every run.  Starts the replay if one was requested, and otherwise
 * empties the journal. */
void journal_begin_run(const struct dashboard *d);
bool journal_is_replaying(void);

/* Applies the next entry if it is due, and sets *until_us to the cluster time up to which to
 * simulate before the next call.  Returns false at the checkpoint, or if it cannot be reached. */
bool journal_replay_step(struct dashboard *d, int64_t *until_us);
/* Ends the replay, and drops the entries that are left.  Returns whether the checkpoint was
 * reached; if so, it restores the lesson's look, the selection and the speed in *d. */
bool journal_end_replay(struct dashboard *d);
