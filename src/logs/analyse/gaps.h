/* Periods with no leader or with two, and failures of followers. */
#pragma once

#include "logs/analyse/analyzer.h"

void gaps_find(struct analyzer *self);
