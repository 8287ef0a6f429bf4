/* Replays the counterexample of a program check as the events of a run. */
#pragma once

#include "harness/program_model/program_check.h"
#include "core/base/time.h"
#include "core/trace/event.h"

/* In untimed mode, step n happens at n * PROGRAM_REPLAY_STEP_US. */
#define PROGRAM_REPLAY_STEP_US (100 * US_PER_MS)
/* The recovery deadline of the replayed run, which is longer than any counterexample. */
#define PROGRAM_REPLAY_RECOVERY_US (100 * US_PER_S)

/* Emits the events of the counterexample.  Call before program_check_close(). */
void program_replay(struct program_check *check, struct event_sink *sink);
