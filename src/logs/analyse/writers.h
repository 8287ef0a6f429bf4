/* Which node wrote each line. */
#pragma once

#include "logs/analyse/findings.h"

/* Adds the nodes that have a log, and sets `node` and `by_sentinel` of the entries.  A line that
 * two parts of a node's log have in common is kept once. */
void writers_find(struct analysis *analysis);
