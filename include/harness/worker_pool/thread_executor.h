/* Executes the simulated runs of a campaign (a batch of runs) on one thread per core. */
#pragma once

#include "campaign/executor.h"

extern const struct executor thread_executor;
