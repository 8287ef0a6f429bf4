/* Which ids, addresses and names belong to the same node. */
#pragma once

#include "logs/analysis/findings.h"

/* Sets `who_node` of the entries, and `shares_name` of the nodes. */
void nodes_find(struct analysis *analysis);
