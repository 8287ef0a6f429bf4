/* Gets to know a program before faults are aimed at it. */
#pragma once

#include "bench/faults/fault_plan.h"
#include "bench/faults/schedule_draw.h"
#include "campaign/run.h"
#include "core/trace/header.h"

/* Returns the run in which that is done.  It always has the same seed. */
struct trace_header profile_header(const struct plan_options *options);

/* Plays a first election and one failover. */
void profile_play(const struct run_spec *spec, struct program_profile *out,
                  struct run_result *result);
