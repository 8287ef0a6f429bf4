/* Starts and stops a scenario on the running cluster. */
#pragma once

struct dashboard;

/* Returns the name of built-in scenario `i`, or NULL past the last. */
const char *scenario_control_builtin_name(int i);
/* Returns true unless `name` is empty or "-" (stdin), in which case it shows an error. */
bool scenario_control_check_name(struct dashboard *d, const char *name);
/* Starts a scenario on the cluster in its current state.  Shows an error and returns false on
 * failure. */
bool scenario_control_start(struct dashboard *d, const char *name);
/* Stops the running scenario without undoing its effects. */
void scenario_control_stop(struct dashboard *d);
