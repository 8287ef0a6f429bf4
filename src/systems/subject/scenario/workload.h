/* Judges conditions by what the clients of a real system see, or by the work of a service. */
#pragma once

#include "core/scenario/subject_scenario.h"
#include "core/trace/state.h"

extern const struct condition_judge writes_judge;      /* `writes` and `no writes` */
extern const struct condition_judge lost_writes_judge; /* `nothing lost` */
extern const struct condition_judge stale_reads_judge; /* `no stale reads` */

/* See struct subject_scenario. */
const struct condition_meter *workload_meter(const struct state *state);
