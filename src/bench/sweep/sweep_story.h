/* The story of a failure that a sweep has found. */
#pragma once

#include <stdio.h>

#include "bench/faults/fault_plan.h"

/* Plays a failing plan once more, and writes the monitor's hint and the story, as indented lines.
 * It writes nothing if the run is interrupted. */
void sweep_story_write(FILE *out, const struct fault_plan *plan);
