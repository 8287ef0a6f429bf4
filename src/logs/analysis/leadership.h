/* Who led when. */
#pragma once

#include "logs/analysis/findings.h"

/* Finds the leads and their overlaps, and sets `ends_leadership` and `in_shutdown` of the entries.
 */
void leadership_find(struct analysis *analysis);
