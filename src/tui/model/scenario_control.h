/* The library of scenarios, and playing one of them on the running ring. */
#pragma once

#include <stdbool.h>

struct dashboard;

/* The i-th built-in scenario; NULL: no more. */
const char *scenario_control_builtin_name(int i);
/* Could this be the name of a scenario or of its file?  If not, the answer says so. */
bool scenario_control_check_name(struct dashboard *d, const char *name);
/* Plays a scenario on the ring as it is.  False: the answer says why not. */
bool scenario_control_start(struct dashboard *d, const char *name);
/* Stops the scenario that plays; what it did stays. */
void scenario_control_stop(struct dashboard *d);
