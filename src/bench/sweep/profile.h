/* Gets to know a program before faults are aimed at it. */
#pragma once

#include "bench/faults/fault_plan.h"
#include "bench/faults/schedule_draw.h"
#include "core/base/error.h"

/* Plays one failover of the programs of these options, always with the same seed, and fills *out.
 * What they do wrong in it is left for a sweep to find.  Errors as session_open(). */
enum err profile_measure(const struct plan_options *options, struct program_profile *out,
                         struct err_info *info);
