/* The library of scenarios, and playing one of them on the running ring. */
#pragma once

#include <stdbool.h>

struct dashboard;

/* The i-th built-in scenario; NULL: no more. */
const char *library_name(int i);
/* Could this be the name of a scenario or of its file?  If not, the answer says so. */
bool library_check_name(struct dashboard *d, const char *name);
/* Plays a scenario on the ring as it is.  False: the answer says why not. */
bool library_play(struct dashboard *d, const char *name);
/* Stops the scenario that plays; what it did stays. */
void library_stop(struct dashboard *d);
