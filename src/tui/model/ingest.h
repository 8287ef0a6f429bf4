/* Feeds the session's new events into the dashboard's model. */
#pragma once

#include <stdbool.h>

struct dashboard;

/* Consumes a bounded batch of events, and updates the lesson, speed, view and breakpoint. */
void ingest_events(struct dashboard *d);
/* Advances the comparison cluster to the main cluster's time.  Call it before each frame.  Returns
 * false if it has not caught up yet. */
bool ingest_comparison_events(struct dashboard *d);
