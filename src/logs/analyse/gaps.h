/* Periods with no leader or with two, and failures of followers. */
#pragma once

#include "logs/analyse/analyzer.h"

/* Adds the gaps, the overlaps and the absences of followers; needs the tenures.  May set
 * self->no_memory. */
void gaps_find(struct analyzer *self);
