/* Evaluates scenario conditions on the writes and reads of a real system's clients, or on the work
 * that a service prints. */
#pragma once

#include "core/scenario/subject_scenario.h"
#include "core/trace/state.h"

extern const struct condition_evaluator writes_evaluator;      /* `writes` */
extern const struct condition_evaluator lost_writes_evaluator; /* `nothing lost` */
extern const struct condition_evaluator stale_reads_evaluator; /* `no stale reads` */

/* Implements `meter` of struct subject_scenario. */
const struct condition_meter *workload_meter(const struct state *state);
