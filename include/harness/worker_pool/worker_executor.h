/* Runs the real clusters of a campaign (a batch of runs) in parallel.  --jobs sets their number.
 * By default, as many run as fit on the machine by their estimated cost.
 *
 * Each run has a worker: a forked copy of this process with its own temporary directory, so that a
 * crash affects only that run.  No session may be open in this process meanwhile.
 */
#pragma once

#include "campaign/executor.h"

extern const struct executor worker_executor;
