/* Determines which node wrote each line. */
#pragma once

#include "logs/analysis/findings.h"

/* Adds a node for each file, directory, host or container that has lines of the selected system,
 * and sets `node` in the entries.  If the log files of a node overlap, drops the duplicate
 * lines. */
void writers_assign(struct analysis *analysis);
