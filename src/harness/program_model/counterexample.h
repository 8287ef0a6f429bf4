/* The counterexample of a check, as numbered steps and as a trace. */
#pragma once

#include "harness/program_model/model_check.h"
#include "core/base/error.h"

/* Replays what the search has found before the judges of a trace, and fills in the rest of *check.
 * ERR_NO_MEMORY; ERR_TRACE if the judges find no violation. */
enum err counterexample_replay(struct model_check *check, struct err_info *info);
