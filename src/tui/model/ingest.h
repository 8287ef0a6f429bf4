/* Feeds the session's new events into the dashboard's model. */
#pragma once

struct dashboard;

/* Consumes a bounded batch of events, and updates the lesson, speed, view and breakpoint. */
void ingest_events(struct dashboard *d);
/* Advances the second cluster of --compare to the main cluster's time.  Call it before each frame.
 * Returns false if the second cluster is still behind. */
bool ingest_comparison_events(struct dashboard *d);
