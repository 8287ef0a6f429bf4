/* Lets `run` play real systems and services on a pool of clusters. */
#pragma once

#include "cli/scenario_batch.h"

extern const struct batch_player side_by_side_player;
