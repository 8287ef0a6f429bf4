/* Simulates a run as fast as possible up to the time of --at, or back to the page of a lesson. */
#pragma once

#include "tui/model/dashboard.h"

/* Takes the first events of a run.  In the first run it also sets out for the time of --at, and
 * opens the page of --view once that is reached.  After an experiment in a lesson it starts to
 * replay the journal. */
void seek_begin(struct dashboard *d);
/* Goes on for one turn of the loop, so that keys are still answered.  Requires d->seeking. */
void seek_continue(struct dashboard *d);
/* Ends the seeking where it is, with the clock stopped. */
void seek_stop(struct dashboard *d);
