/* Renders the counterexample of a model check as numbered steps and as a trace. */
#pragma once

#include "harness/program_model/model_check.h"
#include "core/base/error.h"

/* Replays the counterexample through the trace checkers, and fills in the rest of *check.  Errors:
 *  ERR_TRACE if the checkers find no violation. */
enum err counterexample_replay(struct model_check *check, struct err_info *info);
