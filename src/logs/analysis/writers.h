/* Which node wrote each line. */
#pragma once

#include "logs/analysis/findings.h"

/* Adds a node for each file, folder, host or container that has lines of the system, and sets
 * `node` of the entries.  A line that two parts of a node's log have in common is kept once. */
void writers_find(struct analysis *analysis);
