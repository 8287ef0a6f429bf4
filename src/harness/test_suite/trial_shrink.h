/* Shrinks the plan of a simulated run. */
#pragma once

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/trial.h"
#include "campaign/run.h"

/* Leaves out nodes and faults of a plan that has failed in this trial, as long as it breaks the
 * same property, and replaces both.  It ends by run_must_stop(), or once it has started about
 * `max_node_starts` nodes.  Returns how many it has.  An error, which it prints, ends it too.
 *
 * It is best done twice.  Faults that are still to be aimed meet their moments even when earlier
 * ones are left out.  Of a plan that is `is_recorded`, single commands can go. */
int trial_shrink(struct trial *trial, struct fault_plan *plan, const struct run_spec *spec,
                 int max_node_starts);
