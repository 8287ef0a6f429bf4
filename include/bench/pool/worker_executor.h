/* Plays the real clusters of a campaign side by side, as many as the machine carries.
 *
 * Each run is played by a worker: a forked copy of this process, with a temporary folder of its
 * own, so that whatever happens to it costs only that run.  A run that its neighbours have
 * disturbed is played again with fewer.  No session may be open in this process meanwhile. */
#pragma once

#include "campaign/executor.h"

extern const struct executor worker_executor;
