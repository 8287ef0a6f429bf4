/* Gets to know a program before faults are aimed at it. */
#pragma once

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/schedule_generator.h"
#include "campaign/run.h"
#include "core/trace/header.h"

/* Returns the run in which that is done.  It always has the same seed. */
struct trace_header profile_header(const struct plan_options *options);

/* Plays a first election and one failover. */
void profile_measure(const struct run_spec *spec, struct program_profile *out,
                     struct run_result *result);
