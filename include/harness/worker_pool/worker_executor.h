/* Runs the real clusters of a campaign in parallel: --jobs of them, or else as many as fit on the
 * machine by their estimated cost.
 *
 * Each run has a worker: a forked copy of this process with its own temporary directory, so that a
 * crash affects only that run.  No session may be open in this process meanwhile.
 */
#pragma once

#include "campaign/executor.h"

extern const struct executor worker_executor;
