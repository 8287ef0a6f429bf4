/* Determines which node wrote each line. */
#pragma once

#include "logs/analysis/findings.h"

/* Adds a node for each file, directory, host or container with lines of the system, and sets `node`
 * in the entries.  Drops lines that are duplicated between parts of a node's log. */
void writers_find(struct analysis *analysis);
