/* Builds the timeline of role changes, starts and stops. */
#pragma once

#include "logs/analysis/findings.h"

/* Fills analysis->changes for the selected election.  Call after leadership_find(). */
void changes_find(struct analysis *analysis);
