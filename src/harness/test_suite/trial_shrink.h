/* Shrinks the plan of a simulated run. */
#pragma once

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/trial.h"
#include "campaign/run.h"

/* Removes nodes and faults from a failed plan while it still violates the same property, and
 * replaces *plan and *trial with the result.  Stops on run_must_stop(), after about max_node_starts
 * node starts, or on an error, which it prints.  Returns the number of node starts.
 *
 * Call it twice: first on the generated plan, and then on the recorded one.  In the generated plan,
 * faults still hit their triggers when earlier ones are removed.  The recorded plan allows removing
 * single commands.
 */
int trial_shrink(struct trial *trial, struct fault_plan *plan, const struct run_spec *spec,
                 int max_node_starts);
