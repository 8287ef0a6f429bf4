/* Builds the timeline of role changes, starts and stops. */
#pragma once

#include "logs/analysis/findings.h"

/* Fills analysis->changes for the selected election.  Call after leadership_collect(). */
void changes_collect(struct analysis *analysis);
