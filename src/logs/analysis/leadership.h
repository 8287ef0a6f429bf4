/* Finds the periods in which each node was the leader. */
#pragma once

#include "logs/analysis/findings.h"

/* Fills analysis->leaderships and analysis->overlaps, and sets `ends_leadership` and `in_shutdown`
 * in the entries. */
void leadership_collect(struct analysis *analysis);
