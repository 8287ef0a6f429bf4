/* The timeline of role changes, starts and stops. */
#pragma once

#include "logs/analysis/findings.h"

/* Lists the changes in the chosen election.  Call it after leadership_find(). */
void changes_find(struct analysis *analysis);
