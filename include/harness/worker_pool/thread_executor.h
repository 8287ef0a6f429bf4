/* Plays the simulated runs of a campaign on a thread for each core. */
#pragma once

#include "campaign/executor.h"

extern const struct executor thread_executor;
