/* Which ids, addresses and names belong to the same node. */
#pragma once

#include "logs/analyse/findings.h"

/* Sets `who` of the entries, adds the leaders that have no log, and finds which nodes differ. */
void nodes_find(struct analysis *analysis);
