/* Plays a run from its start to the moment that --do and --at name. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Applies --view and --node, or sets out for the moment that the command line names. */
void seek_begin(struct dashboard *d);
/* Goes on for one turn of the loop.  Requires: active. */
void seek_continue(struct dashboard *d);
/* Ends the seeking where it is.  pause: the clock stops there. */
void seek_stop(struct dashboard *d, bool pause);
