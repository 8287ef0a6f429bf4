/* Measures a node program's failover time and capabilities before random faults are injected. */
#pragma once

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/schedule_generator.h"
#include "campaign/run.h"
#include "core/trace/header.h"

/* Returns the trace header of the profiling run, which always has the same seed. */
struct trace_header profile_header(const struct plan_options *options);

/* Runs the first election and one failover, and fills in *out.  *result receives the result of that
 * run. */
void profile_measure(const struct run_spec *spec, struct program_profile *out,
                     struct run_result *result);
