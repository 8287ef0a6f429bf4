/* Executes the simulated runs of a campaign on one thread per core. */
#pragma once

#include "campaign/executor.h"

extern const struct executor thread_executor;
