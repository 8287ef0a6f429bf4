/* Fast-forwards a simulation to the time of --at, or to the checkpoint of a lesson's journal
 * (journal.h). */
#pragma once

#include "tui/model/dashboard.h"

/* Consumes a run's first events.  In the first run, starts seeking to --at.  If a journal replay
 * was requested, starts that replay. */
void seek_begin(struct dashboard *d);
/* Seeks for one iteration of the main loop, so that keys stay responsive.  Requires
 * d->is_seeking. */
void seek_continue(struct dashboard *d);
/* Stops seeking at the current time, with the clock stopped. */
void seek_stop(struct dashboard *d);
